package webhooks

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestWebhooks_WarnOfNamespacesThatDoNotExist(t *testing.T) {
	const (
		namespaces = `"items":[{"id":"prod","name":"Production"},{"id":"public","name":"public"}]`
		advice     = " Correct the key namespaces in the settings file of every node, unless the namespace is yet to come.\n"
		ofOps      = `Warning: ops: no namespace has the id "prdo", so no events come from it.` + advice
		ofChat     = `Warning: chat: no namespace has the id "production", so no events come from it. Did you mean "prod"?` + advice
	)
	for _, c := range []struct{ line, page, want string }{
		{"webhooks", "{" + namespaces + "}", ofChat + ofOps},
		{"webhooks", `{"items":[{"id":"prod","name":"Production"},{"id":"b2","name":"production"}]}`, strings.Replace(ofChat, "?", ` or "b2"?`, 1) + ofOps},
		{"webhooks test ops", "{" + namespaces + "}", ofOps},
		{"webhooks test all", "{" + namespaces + "}", ""},
		{"webhooks", "{" + namespaces + `,"next":"public"}`, ""},
		{"webhooks", "no list", ""},
	} {
		responses := map[string]string{
			"/api/v1/namespaces": c.page, "/api/v1/webhook/test": `{"accepted":true}`,
			"/api/v1/webhooks": `{"items":[{"name":"all"},{"name":"chat","namespaces":["production"]},{"name":"ops","namespaces":["prdo","prod"]}]}`,
		}
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("X-Rollcall-Consistency") != "" {
				t.Errorf("%s needs a leader", r.URL)
			}
			fmt.Fprint(w, responses[r.URL.Path])
		}))
		s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
		if r := s.Exec(c.line + " --timeout 1s --addr " + node.URL); r.Code != cli.ExitOK || r.Stderr != c.want {
			t.Errorf("%s with %s: %+v", c.line, c.page, r)
		}
		node.Close()
	}
}
