package api

import (
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
)

func TestJSONBody_TakesTheLastOfARepeatedKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := cluster.Start(t, 1, nil).Leader()
		const path = "/api/v1/namespace?namespace=dev"
		put, err := node.Call(http.MethodPut, path, `{"name":"first","name":"last"}`, "Content-Type: application/json")
		if err != nil || put.Status != http.StatusOK {
			t.Fatal(put, err)
		}
		list, err := node.Call(http.MethodGet, "/api/v1/namespaces", "")
		if err != nil || !strings.Contains(list.Body, `"name":"last"`) {
			t.Error(list, err)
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
