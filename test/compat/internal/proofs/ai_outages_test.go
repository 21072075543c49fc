package proofs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

var aiClients = flag.Int("ai-clients", 400, "the `number` of Python clients in TestAIReconnect/outages")

const (
	aiOutageTime = 15 * time.Second
	// aiPerProcess is small because each client adds a handler to a shared logger, which writes every line that often.
	aiPerProcess = 20
	// aiSecondConnect is how long after a reconnect the SDK may replace that connection.
	aiSecondConnect = 20 * time.Second
)

// aiOutages kills all nodes five times for 15 s under many Python clients of one host, which have the remedy. Every
// client must stay listed and register over a new connection within 100 s, and no task of the SDK may die.
func aiOutages(t *testing.T) {
	if *aiClients < 1 {
		t.Fatal("-ai-clients must be at least 1")
	}
	h := &aiHerd{size: *aiClients, command: aiNicePython(t)}
	h.aiCluster = startAICluster(t, false)
	aiStep(t, fmt.Sprint(h.size, " Python clients register"), h.register)
	for i := range 5 {
		aiStep(t, fmt.Sprint("all are back after outage ", i+1), h.outage)
	}
	aiStep(t, "all stay when their old sessions end", func(ctx context.Context, t *testing.T) {
		aiThroughout(t, aiSessionEnd-time.Since(h.ready), func() error { return h.complete(ctx) })
	})
}

// aiHerd is the clients. Half have an MCP endpoint, and half an ordinary instance.
type aiHerd struct {
	*aiCluster
	size    int
	command string
	agents  []*agent.Agent
	// killed and ready are the start and the end of the last outage.
	killed, ready time.Time
}

// register opens one client after another, which spreads their redo timers over the period.
func (h *aiHerd) register(ctx context.Context, t *testing.T) {
	for i := range h.size {
		if i%aiPerProcess == 0 {
			a := h.startAgent(ctx, t, fmt.Sprint("python-", len(h.agents)), h.command)
			must(t, a.Remedy(ctx))
			h.agents = append(h.agents, a)
		}
		host := aiLoopback
		host.Port = 1 + i
		h.join(ctx, t, h.agents[i/aiPerProcess], host)
	}
	aiEventually(t, func() error { return h.complete(ctx) })
}

func (h *aiHerd) join(ctx context.Context, t *testing.T, a *agent.Agent, host agent.Host) {
	if host.Port%2 == 0 {
		client, err := a.OpenAI(ctx, aiAddress(host), h.Servers(), agent.Account{})
		must(t, err)
		must(t, client.Provide(ctx, agent.Entry{Kind: aiMCP, Name: "herd", Version: "1.0.0"}, host))
		return
	}
	client, err := a.Open(ctx, aiAddress(host), h.Servers(), "")
	must(t, err)
	_, err = client.Register(ctx, defaultGroup, "herd", host)
	must(t, err)
}

// count returns how many addresses consumers get, and how many connections since the last outage have registered one.
func (h *aiHerd) count(ctx context.Context) (listed, registered int, err error) {
	for _, n := range h.Nodes {
		var page struct {
			Items []struct {
				ConnectedAt time.Time
				Instances   int
			}
		}
		if err := h.ask(ctx, http.MethodGet, n, "/api/v1/clients?limit=1000&node="+n.ID, &page); err != nil {
			return 0, 0, err
		}
		for _, client := range page.Items {
			if client.Instances > 0 && client.ConnectedAt.After(h.killed) {
				registered++
			}
		}
	}
	var list struct {
		Hosts []struct{}
		Data  struct{ BackendEndpoints []struct{} }
	}
	err = errors.Join(
		h.ask(ctx, http.MethodGet, h.Nodes[0], "/nacos/v1/ns/instance/list?healthyOnly=true&serviceName=herd", &list),
		h.ask(ctx, http.MethodGet, h.Nodes[0], "/nacos/v3/admin/ai/mcp?mcpName=herd", &list))
	return len(list.Hosts) + len(list.Data.BackendEndpoints), registered, err
}

func (h *aiHerd) complete(ctx context.Context) error {
	listed, registered, err := h.count(ctx)
	if err != nil {
		return err
	}
	if listed != h.size || registered != h.size {
		return fmt.Errorf("%d are listed and %d have registered", listed, registered)
	}
	return nil
}

// outage kills all nodes. The old sessions keep addresses listed, so a client is back only when a new connection has
// registered its address.
func (h *aiHerd) outage(ctx context.Context, t *testing.T) {
	var kills sync.WaitGroup
	errs := make([]error, len(h.Nodes))
	for i, n := range h.Nodes {
		kills.Go(func() { errs[i] = h.Stop(n, syscall.SIGKILL) })
	}
	kills.Wait()
	must(t, errors.Join(errs...))
	h.killed = time.Now()
	time.Sleep(aiOutageTime)
	must(t, h.StartAll())
	h.ready = time.Now()

	lastIncomplete := h.ready
	fewestListed := h.size
	back := 0
	for time.Since(lastIncomplete) < aiSecondConnect && time.Since(h.ready) < aiSessionEnd {
		listed, registered, err := h.count(ctx)
		must(t, err)
		fewestListed = min(fewestListed, listed)
		back = registered
		if back < h.size {
			lastIncomplete = time.Now()
		}
		time.Sleep(500 * time.Millisecond)
	}
	t.Logf("%d of %d registered again after %.0f s; at least %d stayed listed",
		back, h.size, lastIncomplete.Sub(h.ready).Seconds(), fewestListed)
	if min(fewestListed, back) < h.size {
		t.Error("a client was missing")
	}
	h.wantNoDeadTasks(ctx, t)
}

func (h *aiHerd) wantNoDeadTasks(ctx context.Context, t *testing.T) {
	failed := 0
	dead := map[string]int{}
	for _, a := range h.agents {
		count, err := a.FailedHandshakes(ctx)
		must(t, err)
		failed += count
		tasks, err := a.DeadTasks(ctx)
		must(t, err)
		for _, task := range tasks {
			dead[task]++
		}
	}
	t.Logf("so far %d failed handshakes", failed)
	if len(dead) > 0 {
		t.Errorf("tasks of the SDK have died: %v", dead)
	}
}
