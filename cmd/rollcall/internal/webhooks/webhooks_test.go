package webhooks

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/configs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

// receiver is a program at /all and a Slack at /chat. At any other path it quotes the URL in an error.
type receiver struct {
	mu          sync.Mutex
	types, chat []string
}

func (rc *receiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	rc.mu.Lock()
	defer rc.mu.Unlock()
	var message struct{ Type, Text string }
	body, _ := io.ReadAll(r.Body)
	switch err := json.Unmarshal(body, &message); {
	case err == nil && r.URL.Path == "/all":
		rc.types = append(rc.types, message.Type)
	case err == nil && r.URL.Path == "/chat":
		rc.chat = append(rc.chat, message.Text)
		fmt.Fprint(w, "ok")
	default:
		http.Error(w, "Cannot POST "+r.URL.String(), http.StatusNotFound)
	}
}

func (rc *receiver) got() (types []string, chat string) {
	rc.mu.Lock()
	defer rc.mu.Unlock()
	return slices.Clone(rc.types), strings.Join(rc.chat, "\n")
}

func TestWebhooks_ReportEachKindAndShowTheirState(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		rc, dir := new(receiver), t.TempDir()
		site := memnet.NewUnstartedServer(rc)
		site.Config.SetKeepAlivesEnabled(false)
		site.Start()
		t.Cleanup(site.Close)
		file := func(name, content string) string {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			return filepath.Join(dir, name)
		}
		hooks := []webhook.Hook{
			{Name: "all", URLFile: file("all", site.URL+"/all"), SecretFile: file("key", "whsec_"+strings.Repeat("A", 32))},
			{Name: "broken", Format: "slack", URLFile: file("broken", site.URL+"/T0KEN"), Events: []string{"config"}},
			{Name: "chat", Format: "slack", URLFile: file("chat", site.URL+"/chat"), Events: []string{"config", "service"}, Namespaces: []string{"prod"}},
		}
		commands := func() []*cobra.Command { return append(traffic.Commands(), configs.Command(), Command()) }
		tweak := func(o *server.Options) { o.Webhooks.Hooks, o.ExternalURL = hooks, "https://rc.example.com" }
		s, c := clitest.Live(t, commands, tweak)
		await := func(kind string) {
			c.Until(kind, func() bool { types, _ := rc.got(); return slices.Contains(types, kind) })
		}
		s.Until("webhooks -o json", func(r clitest.Result) bool { return strings.Count(r.Stdout, `"state": "ok"`) == len(hooks) })
		viaFollower := " --addr " + c.Members()[1].HTTP
		s.Record("webhooks test all", s.Exec("webhooks test all"+viaFollower))
		s.Fails("webhooks test broken", cli.ExitFailure, "404 Not Found")
		s.Fails("webhooks test other", cli.ExitNotFound, "no such webhook")

		c.Members()[2].Stop()
		s.Must("configs set db.txt -f " + file("db.txt", "hunter2") + ` -n prod --reason "for <!channel>"`)
		c.Members()[0].MustRegister("orders", "10.0.0.1", 80, cluster.Lasting)
		s.Must("drain orders 10.0.0.1:80 --allow outage")
		s.Must("drain orders 10.0.0.1:80 --undo")
		await("member.lost")
		c.Members()[2].Start()
		await("member.back")

		s.Mask(`(ok|failing)( +\d+ +\d+ +\d+) .*`, "$1$2")
		s.Record("webhooks", s.Until("webhooks"+viaFollower, func(r clitest.Result) bool {
			return strings.Contains(strings.Join(strings.Fields(r.Stdout), " "), "all ok 7 0 0")
		}))
		s.Golden("webhooks")
		types, chat := rc.got()
		types = slices.DeleteFunc(types, func(kind string) bool { return strings.HasPrefix(kind, "member.") })
		if want := []string{"webhook.test", "config.changed", "instance.drained", "service.down", "instance.undrained", "service.up"}; !slices.Equal(types, want) {
			t.Errorf("got %q, want %q", types, want)
		}
		if !strings.Contains(chat, "for ‹!channel›\"\nhttps://rc.example.com/ui/config?dataId=db.txt") || strings.Contains(chat, "orders") || strings.Contains(chat, "hunter2") {
			t.Errorf("the chat got:\n%s", chat)
		}
		if metrics := c.Members()[1].Metrics(t); !strings.Contains(metrics, `rollcall_webhook_pending_events{webhook="broken"} 1`) {
			t.Errorf("a follower's metrics lack the backlog")
		}
	})
}
