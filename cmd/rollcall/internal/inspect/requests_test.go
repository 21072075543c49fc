package inspect_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestLists_AskOnlyForWhatTheyShow(t *testing.T) {
	for _, c := range []struct{ line, response, request, shows string }{
		{"subscribers -A --ip 10.0.0.7", `{"items":[{"address":"10.0.0.7","borrowed":{"from":"shared","serving":2}}]}`, "/api/v1/subscribers 10000", "shared (2 available)"},
		{"events -A --summary --limit 1", `{"items":[{"summary":"3 registered"}],"next":"more"}`, "/api/v1/changes 1", "3 registered"},
	} {
		var requests []string
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests = append(requests, r.URL.Path+" "+r.FormValue("limit"))
			if len(requests) > 1 {
				fmt.Fprint(w, `{"items":[]}`)
				return
			}
			fmt.Fprint(w, c.response)
		}))
		r := clitest.New(t, commands).Exec(c.line + " --addr " + node.URL)
		node.Close()
		if r.Code != 0 || !strings.Contains(r.Stdout, c.shows) || !slices.Equal(requests, []string{c.request}) {
			t.Errorf("%s made the requests %q, want only %q: %+v", c.line, requests, c.request, r)
		}
	}
}
