package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const (
	asJSON       = "Content-Type: application/json"
	someInstance = "/api/v1/instance?service=orders&ip=127.0.0.2&port=80"
)

func TestInput_IsRefusedWithItsKeyWhereItWouldBeChanged(t *testing.T) {
	const change, gbk = `"action":"publish","dataId":"a.json"`, "\xbb\xaa\xb6\xab"
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		for _, c := range []struct{ request, body, field, says string }{
			{"POST /api/v1/users", "{\"user\":\"ann\",\"password\":\"Gr\xfc\xdfe-7731\"}", "password", "UTF-8"},
			{"PUT " + someInstance, `{"metadata":{"zone":"` + gbk + `"}}`, "metadata.zone", "UTF-8"},
			{"PUT " + someInstance, `{"metadata":{"a":"b","` + gbk + `":"c"}}`, "metadata", "UTF-8"},
			{"PUT " + someInstance, `{"` + gbk + `":1}`, "body", "UTF-8"},
			{"PUT " + someInstance, `{"metadata":{"a/b":"\ud83d"}}`, "metadata.a/b", "surrogate"},
			{"PUT " + someInstance, `{"app":"\ude007731 and more"}`, "app", "surrogate"},
			{"PUT " + someInstance, `{"app":"\ud83d\u7731"}`, "app", "surrogate"},
			{"POST /api/v1/configs/changes", `{"changes":[{` + change + `,"content":"` + gbk + `"}]}`, "changes[0].content", "UTF-8"},
			{"PUT " + someInstance, "{\"app\":\"7731\"\n \"weight\":1}", "body", "line 2, column 2"},
			{"PUT " + someInstance, `{"weight":1,"Weight":7}`, "Weight", "repeated"},
			{"PUT " + someInstance, `{"WEIGHT":1,"\u0057eight":7}`, "Weight", "repeated"},
			{"PUT " + someInstance, `{"metadata":{"a":"b"},"Metadata":null}`, "Metadata", "repeated"},
			{"PUT " + someInstance, `{"metadata":{"zone":"a","zone":"b"}}`, "metadata.zone", "repeated"},
			{"POST /api/v1/configs/changes", `{"changes":[{` + change + `,"force":true}],"changes":[{` + change + `,"content":"{"}]}`, "changes", "repeated"},
			{"POST /api/v1/configs/changes", `{"changes":[{` + change + `,"force":true}],"Changes":[{` + change + `,"content":"{"}]}`, "Changes", "repeated"},
			{"POST /api/v1/configs/changes", `{"changes":[{` + change + `,"content":"1","CONTENT":"2"}]}`, "changes[0].CONTENT", "repeated"},
			{"PUT " + someInstance + "&reason=%BB%AA%B6%AB", `{}`, "reason", "UTF-8"},
			{"GET /api/v1/audit?q=%BB%AA%B6%AB", "", "q", "UTF-8"},
		} {
			method, target, _ := strings.Cut(c.request, " ")
			got, err := node.Call(method, target, c.body, asJSON)
			if err != nil {
				t.Fatal(err)
			}
			named := strings.Contains(got.Body, `"field":"`+c.field+`"`) && strings.Contains(got.Body, c.says)
			if got.Status != http.StatusBadRequest || !named || strings.Contains(got.Body, "7731") {
				t.Errorf("%s %q: %d %s, want 400 with %q for %s", c.request, c.body, got.Status, got.Body, c.says, c.field)
			}
		}
	})
}

func TestJSONBody_TakesAFieldInAnyCaseAndKeepsTheCaseOfMapKeys(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		const body = `{"Weight":7,"METADATA":{"Zone":"\ud83d\ude00","zone":"华东\ufffd"}}`
		if got, err := node.Call(http.MethodPut, someInstance, body, asJSON); err != nil || got.Status != http.StatusOK {
			t.Fatal(got, err)
		}
		got, err := node.Call(http.MethodGet, someInstance, "")
		if err != nil || !strings.Contains(got.Body, `"weight":7`) || !strings.Contains(got.Body, "{\"Zone\":\"😀\",\"zone\":\"华东\ufffd\"}") {
			t.Error(got, err)
		}
	})
}

func TestJSONBody_ErrorQuotesNoTextAfterABadEscape(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		for _, body := range []string{`{"name":"a\uQecr3t"}`, `{"name":"a\Qecr3t"}`} {
			got, err := node.Call(http.MethodPut, "/api/v1/namespace?namespace=dev", body, asJSON)
			if err != nil || got.Status != http.StatusBadRequest {
				t.Fatal(got, err)
			}
			if strings.Contains(got.Body, "Q") || !strings.Contains(got.Body, "escape") {
				t.Errorf("%s: %s", body, got.Body)
			}
		}
	})
}
