package webhooks

import (
	"encoding/json"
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
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

// picky is a program that accepts only the changes of configurations other than bad.txt.
type picky struct {
	mu  sync.Mutex
	got []string
}

func (p *picky) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var message struct{ Data struct{ DataID string } }
	if json.NewDecoder(r.Body).Decode(&message) != nil || message.Data.DataID == "" || message.Data.DataID == "bad.txt" {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.got = append(p.got, message.Data.DataID)
}

func (p *picky) has(names ...string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Equal(p.got, names)
}

func newPicky(t *testing.T) (*picky, webhook.Hook) {
	t.Helper()
	rc, dir := new(picky), t.TempDir()
	site := memnet.NewUnstartedServer(rc)
	site.Config.SetKeepAlivesEnabled(false)
	site.Start()
	t.Cleanup(site.Close)
	hook := webhook.Hook{Name: "pipeline", URLFile: filepath.Join(dir, "url"), SecretFile: filepath.Join(dir, "key")}
	for path, content := range map[string]string{hook.URLFile: site.URL, hook.SecretFile: "whsec_" + strings.Repeat("A", 32)} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return rc, hook
}

func TestSkip_PassesOverOneRefusedMessage(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		rc, hook := newPicky(t)
		commands := func() []*cobra.Command { return append(diagnose.Commands(), configs.Command(), Command()) }
		s, c := clitest.Live(t, commands, func(o *server.Options) { o.Webhooks.Hooks = []webhook.Hook{hook} })
		shows := func(command, text string) {
			t.Helper()
			s.Until(command, func(r clitest.Result) bool {
				return strings.Contains(strings.Join(strings.Fields(r.Stdout), " "), text)
			})
		}
		s.Fails("webhooks skip pipeline --yes", cli.ExitFailure, "nothing was skipped")
		s.Fails("webhooks skip other --yes", cli.ExitNotFound, "no webhook")
		for _, name := range []string{"first.txt", "bad.txt", "last.txt"} {
			s.Must("configs set " + name + " -f " + hook.URLFile)
		}
		shows("webhooks", "later events wait for config.changed public/DEFAULT_GROUP/bad.txt (evt_")
		shows("doctor", "pipeline is failing, with 2 events pending: the receiver responded 400")

		if a, err := c.Members()[0].Call(http.MethodPost, "/api/v1/webhook/skip?name=pipeline&id=evt_1_1_1", ""); err != nil || a.Status != http.StatusPreconditionFailed {
			t.Errorf("a skip of another message: %+v, %v", a, err)
		}

		s.Must("webhooks skip pipeline --yes --addr " + c.Members()[1].HTTP)
		shows("webhooks", "later events wait for webhook.skipped")
		s.Must("webhooks skip pipeline --yes")
		shows("webhooks", "all ok 2 0 1")
		if shows("doctor", "none fails or waits"); !rc.has("first.txt", "last.txt") {
			t.Errorf("the receiver got %q", rc.got)
		}
	})
}

func TestWebhook_GetsTheFirstChangeOfANewCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		rc, hook := newPicky(t)
		c := cluster.Start(t, 3, func(o *server.Options) { o.Webhooks.Hooks = []webhook.Hook{hook} })
		for _, step := range []func(*cluster.Member){(*cluster.Member).Stop, (*cluster.Member).Wipe, (*cluster.Member).Start} {
			for _, m := range c.Members() {
				step(m) // since Start has waited until the first cluster was complete
			}
		}
		c.Until("a first change", func() bool {
			a, err := c.Members()[0].Call(http.MethodPost, "/nacos/v1/cs/configs", "dataId=first.txt&group=G&content=1")
			return err == nil && a.Status == http.StatusOK
		})
		c.Until("its event", func() bool { return rc.has("first.txt") })
	})
}
