package configs

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

// race has two people decide on a new draft through the followers, and checks that the state follows one decision.
// It returns how many of them were told that theirs took effect.
func (m team) race(dataID string, second func(client, string) response, meanwhile func()) (winners int) {
	t, followers := m.admin.t, m.nodes.Followers()
	lead, peer := m.lead.on(followers[0]), m.peer.on(followers[1])
	id := m.dev.on(followers[0]).draft(setting(dataID, "x"))
	var responses [2]response
	var wg sync.WaitGroup
	wg.Go(func() { responses[0] = lead.approve(id) })
	wg.Go(func() { responses[1] = second(peer, id) })
	meanwhile()
	wg.Wait()
	m.nodes.Until("a leader", func() bool { return lead.review("0").Status == 404 })
	if late := lead.approve(id); late.Status != 404 { // neither got through
		responses[0] = late.has(200, "")
		if responses[1].Status == 200 {
			t.Errorf("%s: the draft outlived a decision", dataID)
		}
	}
	m.nodes.Sync()
	versions := strings.Fields(lead.native("GET", "/config/history"+lead.nativeKey(dataID), "").at("items.*.author.user"))
	for i, r := range responses {
		published := len(versions) == 1 && versions[0] == []string{"lead", "peer"}[i]
		tookEffect := published || len(versions) == 0 && i == 1
		if r.Status == 200 {
			winners++
		}
		if r.Status == 200 && !tookEffect || r.Status == 404 && tookEffect || r.Status != 200 && r.Status != 404 && r.Status != 503 {
			t.Errorf("%s: %s got %d %s, and the versions are by %v", dataID, r.what, r.Status, r.Body, versions)
		}
	}
	if len(versions) > 1 {
		t.Errorf("%s was published by %v", dataID, versions)
	}
	lead.hasDrafts()
	return winners
}

func TestDrafts_OneDecisionWins(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := teamOf(t, 3, nil)
		for name, second := range map[string]func(client, string) response{"approve": client.approve, "discard": client.discard} {
			for i := range 5 {
				if winners := m.race(fmt.Sprint(name, i), second, func() {}); winners != 1 {
					t.Errorf("%s: %d decisions took effect", name, winners)
				}
			}
			// With 10 ms each way, the leader dies before it has the commands, while it replicates them, and before it responds.
			for _, after := range []time.Duration{15, 35, 55, 75} {
				leader := m.nodes.Leader()
				for _, f := range m.nodes.Followers() {
					m.nodes.Link(leader, f, cluster.Fault{Delay: 10 * time.Millisecond})
					m.nodes.Link(f, leader, cluster.Fault{Delay: 10 * time.Millisecond})
				}
				m.race(fmt.Sprint(name, "-killed", int(after)), second, func() {
					time.Sleep(after * time.Millisecond)
					leader.Kill()
				})
				m.nodes.Heal()
				leader.Start()
				m.nodes.WaitReady()
				m.nodes.Sync()
			}
		}
	})
}

func TestDrafts_OutlastARestartFromSnapshots(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := teamOf(t, 3, nil)
		id := m.lead.draft(setting("a.yaml", "pool: 2"))
		m.nodes.Sync()
		for _, node := range m.nodes.Members() {
			node.Stop()
		}
		for _, node := range m.nodes.Members() {
			node.Start()
		}
		m.nodes.WaitReady()
		for _, node := range m.nodes.Members() {
			if at := node.Node.Raft().Status().SnapshotIndex; at < number(id) {
				t.Fatalf("the snapshot of %s ends at %d, before draft %s", node.ID, at, id)
			}
			m.lead.on(node).review(id).shows("texts.0.newText", "pool: 2", "reason", "larger pool", "approve.cause", "own-draft")
		}
		m.peer.approve(id).has(200, "")
		m.reader.holds("a.yaml", "pool: 2")
	})
}

func TestDrafts_CountAgainstTheStateBudget(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newClient(t, start(t, 1, func(o *server.Options) { o.StateBudget = "2MiB" }).Leader())
		large := strings.Repeat("x", 1000<<10)
		id := c.draft(setting("a", large))
		c.propose(setting("b", large)).has(409, "state budget")
		c.hasDrafts(id)
		c.discard(id).has(200, "")
		c.approve(c.draft(setting("b", large))).has(200, "") // without accounts everybody is a writer
		c.holds("b", large)
	})
}

// receiver is a webhook, and the messages that it has got.
func receiver(t *testing.T, events ...string) (webhook.Hook, *output) {
	got, dir := new(output), t.TempDir()
	site := memnet.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = got.Write(append(body, '\n'))
	}))
	site.Config.SetKeepAlivesEnabled(false)
	site.Start()
	t.Cleanup(site.Close)
	hook := webhook.Hook{Name: fmt.Sprint("hook", len(events)), Events: events, URLFile: filepath.Join(dir, "url"), SecretFile: filepath.Join(dir, "key")}
	for path, content := range map[string]string{hook.URLFile: site.URL, hook.SecretFile: "whsec_" + strings.Repeat("A", 32)} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return hook, got
}

func TestDrafts_WebhooksNameBothPeopleButNoContent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		all, everything := receiver(t)
		reviews, drafts := receiver(t, "config.drafted")
		m := teamOf(t, 1, func(o *server.Options) {
			o.Webhooks.Hooks, o.ExternalURL = []webhook.Hook{all, reviews}, "https://rc.example.com"
		})
		id := m.dev.draft(setting("a.yaml", "password: "+secret))
		m.lead.approve(id).has(200, "")
		m.nodes.Until("the messages", func() bool { return strings.Count(everything.String(), "\n") == 3 && drafts.String() != "" })
		message := func(body string) response { return response{cluster.Answer{Status: 200, Body: body}, t, "message"} }
		lines := strings.Split(everything.String(), "\n")
		message(lines[1]).shows("type", "config.drafted", "data.draft", id, "data.user", "dev", "data.dataId", "a.yaml",
			"data.link", "https://rc.example.com/ui/configs?namespace=public&draft="+id)
		message(lines[2]).shows("type", "config.changed", "data.draft", id, "data.user", "lead", "data.draftedBy", "dev")
		if drafts.String() != lines[1]+"\n" || strings.Contains(everything.String(), secret) {
			t.Errorf("the webhooks got %s and %s", drafts, everything)
		}
	})
}

func TestDrafts_WebhooksTellOfADiscardOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		all, everything := receiver(t)
		m := teamOf(t, 1, func(o *server.Options) { o.Webhooks.Hooks = []webhook.Hook{all} })
		id := m.dev.draft(setting("a.yaml", "password: "+secret))
		m.reader.discard(id+"&reason=refused").has(403, "")
		m.lead.discard(id+"&reason=too+large").has(200, "")
		m.lead.discard(id+"&reason=again").has(404, "")
		m.admin.put("last", "x")
		m.nodes.Until("the last message", func() bool { return strings.Contains(everything.String(), `"last"`) })
		lines := strings.Split(strings.TrimSpace(everything.String()), "\n")
		if len(lines) != 4 || strings.Contains(everything.String(), secret) {
			t.Fatalf("the webhook got %s", everything)
		}
		response{cluster.Answer{Status: 200, Body: lines[2]}, t, "message"}.shows("type", "config.discarded", "data.draft", id,
			"data.dataId", "a.yaml", "data.draftedBy", "dev", "data.user", "lead", "data.reason", "too large")
	})
}
