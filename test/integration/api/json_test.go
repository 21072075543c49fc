package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// Only the last value of a key would be validated, but the decoder merges them all.
func TestJSONBody_RefusesARepeatedKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		const change = `"action":"publish","dataId":"a.json"`
		const body = `{"changes":[{` + change + `,"force":true}],"changes":[{` + change + `,"content":"{"}]}`
		got, err := node.Call(http.MethodPost, "/api/v1/configs/changes", body, "Content-Type: application/json")
		if err != nil || got.Status != http.StatusBadRequest || !strings.Contains(got.Body, "duplicate object key") {
			t.Error(got, err)
		}
	})
}

func TestJSONBody_ErrorQuotesNoTextAfterABadEscape(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		for _, body := range []string{`{"name":"a\uQecr3t"}`, `{"name":"a\Qecr3t"}`} {
			got, err := node.Call(http.MethodPut, "/api/v1/namespace?namespace=dev", body, "Content-Type: application/json")
			if err != nil || got.Status != http.StatusBadRequest {
				t.Fatal(got, err)
			}
			if strings.Contains(got.Body, "Q") || !strings.Contains(got.Body, "escape") {
				t.Errorf("%s: %s", body, got.Body)
			}
		}
	})
}
