package e2e

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const (
	hookKey   = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	hookToken = "T0KEN"
	// hookLatency makes delivery slower than publishing, so that a leader dies in the middle of it.
	hookLatency = 25 * time.Millisecond
)

// hookSite is a receiver that can go down. It keeps each body with its id.
type hookSite struct {
	t       *testing.T
	address string
	signed  bool
	stop    func()

	mu          sync.Mutex
	ids, bodies []string
}

// startHooked starts three nodes with one webhook, and its receiver.
func startHooked(t *testing.T, format, events string) (*nodes.Cluster, *hookSite) {
	site, dir := &hookSite{t: t, address: freeport.FreeAddress(t), signed: format == "standard"}, t.TempDir()
	site.start()
	t.Cleanup(func() { site.stop() })
	settings := fmt.Sprintf("webhooks:\n- {name: ops, format: %s, events: %s, url-file: %s/url, secret-file: %[3]s/key}\n", format, events, dir)
	for name, content := range map[string]string{"url": "http://" + site.address + "/" + hookToken, "key": hookKey, "settings": settings} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c := nodes.Start(t, binary, 3, "--config", filepath.Join(dir, "settings"))
	awaitNoBacklog(c, 20*time.Second)
	return c, site
}

func awaitNoBacklog(c *nodes.Cluster, patience time.Duration) {
	c.Within(patience, "a webhook without a backlog", func() bool {
		pending, err := c.Leader().Metric(`rollcall_webhook_pending_events{webhook="ops"}`)
		return err == nil && pending == 0
	})
}

func (s *hookSite) start() {
	listener, err := net.Listen("tcp", s.address)
	if err != nil {
		s.t.Fatal(err)
	}
	server := &http.Server{Handler: s}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(listener) })
	s.stop = func() { server.Close(); serving.Wait() }
}

func (s *hookSite) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return // the sender was killed
	}
	if verifier, _ := standardwebhooks.NewWebhook(hookKey); s.signed && verifier.Verify(body, r.Header) != nil {
		s.t.Errorf("bad signature of %s", body)
	}
	defer pass(hookLatency)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ids, s.bodies = append(s.ids, r.Header.Get("webhook-id")), append(s.bodies, string(body))
	fmt.Fprint(w, `{"errcode":0}`)
}

func (s *hookSite) received() (ids, bodies []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.ids), slices.Clone(s.bodies)
}

func TestWebhook_LosesNoEventThroughLeaderKillsAndADeadReceiver(t *testing.T) {
	t.Parallel()
	c, site := startHooked(t, "standard", "config")
	events, kills, outage := either(40, 1000), either(1, 3), either(0, time.Minute)
	var want []string
	publish := func(n int) {
		leader := c.Leader()
		for range n {
			want = append(want, fmt.Sprint("key", len(want)))
			form := url.Values{"dataId": {want[len(want)-1]}, "group": {"g"}, "content": {"x"}}
			c.Until("a publish", func() bool { // a repeat changes nothing, so it makes no second event
				answer, err := leader.Send(t.Context(), http.MethodPost, "/nacos/v1/cs/configs", form)
				return err == nil && answer.Status == http.StatusOK
			})
		}
	}
	kill := func() {
		leader := c.Leader()
		leader.Kill()
		leader.Start()
		c.WaitReady(c.Nodes()...)
	}
	share := events / (kills + 1)
	for range kills - 1 {
		publish(share)
		kill()
	}
	publish(share / 2)
	site.stop()
	back := time.Now().Add(outage)
	publish(share)
	kill()
	publish(events - len(want))
	pass(time.Until(back))
	site.start()
	awaitNoBacklog(c, time.Minute)

	ids, bodies := site.received()
	first, got := map[string]string{}, []string(nil)
	for i, id := range ids {
		var event struct{ Data struct{ DataID string } }
		if first[id] == "" && json.Unmarshal([]byte(bodies[i]), &event) == nil {
			first[id], got = bodies[i], append(got, event.Data.DataID)
		}
		if first[id] != bodies[i] {
			t.Errorf("%s was %s, and then %s", id, first[id], bodies[i])
		}
	}
	t.Logf("%d of %d events arrived, with %d repeats", len(got), events, len(ids)-len(got))
	if !slices.Equal(got, want) {
		t.Errorf("events are lost, doubled or out of order: %q", got)
	}
	for _, n := range c.Nodes() {
		if log := n.Log(); strings.Contains(log, hookToken) || strings.Contains(log, site.address) || strings.Contains(log, hookKey) {
			t.Errorf("the log of %s has a secret", n.ID)
		}
	}
}

func TestWebhook_AStormIsAFewChatMessages(t *testing.T) {
	if !long() {
		t.Skip("takes a minute; ROLLCALL_E2E=long runs it")
	}
	const services, clients = 5000, 50
	c, site := startHooked(t, "dingtalk", "service")
	var registering sync.WaitGroup
	for client := range clients {
		registering.Go(func() {
			for i := client; i < services; i += clients { // the worst case: each is the last of its service, and never beats
				c.Nodes()[i%3].MustRegister(nodes.Instance{Service: fmt.Sprint("s", i), IP: "10.9.0.1", Port: i + 1})
			}
		})
	}
	registering.Wait()
	c.Within(2*time.Minute, "all outages delivered", func() bool {
		delivered, err := c.Leader().Metric(`rollcall_webhook_delivered_events_total{webhook="ops"}`)
		return err == nil && delivered == services
	})
	c.Within(3*time.Minute, "all instances evicted", func() bool {
		instances, err := c.Leader().Metric("rollcall_fsm_instances")
		return err == nil && instances == 0
	})
	awaitNoBacklog(c, time.Minute)
	_, bodies := site.received()
	t.Logf("%d messages, the last: %s", len(bodies), bodies[len(bodies)-1])
	if len(bodies) > 10 {
		t.Error("want ten at most")
	}
}
