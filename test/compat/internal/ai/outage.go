package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	outageTime = 15 * time.Second
	// perProcess is small because each client adds a handler to a shared logger, which then writes every line that often.
	perProcess  = 20
	herdName    = "herd"
	outageCount = 5
	// secondConnect is how long after a reconnect the SDK may replace that connection.
	secondConnect = 20 * time.Second
)

// herd is many Python clients of one host, with the manual's remedy. Half have an MCP endpoint, and half an ordinary instance.
type herd struct {
	*world
	size   int
	agents []*agent.Agent
	// killed and ready are the start and the end of the last outage.
	killed, ready time.Time
}

func outages(size int) func(context.Context, *world) error {
	return func(ctx context.Context, w *world) error {
		if err := w.startNodes(ctx, false); err != nil {
			return err
		}
		h := &herd{world: w, size: size}
		steps := []step{{fmt.Sprint(size, " Python clients register"), h.register}}
		for i := range outageCount {
			steps = append(steps, step{fmt.Sprint("all are back after outage ", i+1), h.outage})
		}
		return w.inTurn(ctx, append(steps, step{"all stay when their old sessions end", h.stay})...)
	}
}

// register opens one client after another, which spreads their redo timers over the period.
func (h *herd) register(ctx context.Context) error {
	for i := range h.size {
		if i%perProcess == 0 {
			if err := h.addProcess(ctx); err != nil {
				return err
			}
		}
		host := loopback
		host.Port = 1 + i
		if err := h.join(ctx, h.agents[i/perProcess], host); err != nil {
			return err
		}
	}
	return eventually(ctx, func() error { return h.complete(ctx) })
}

func (h *herd) addProcess(ctx context.Context) error {
	a, err := h.startAgent(ctx, "python", fmt.Sprint("python-", len(h.agents)))
	if err != nil {
		return err
	}
	h.agents = append(h.agents, a)
	return a.Remedy(ctx)
}

func (h *herd) join(ctx context.Context, a *agent.Agent, host agent.Host) error {
	if host.Port%2 == 0 {
		c, err := a.OpenAI(ctx, address(host), h.Servers(), agent.Account{})
		if err != nil {
			return err
		}
		return c.Provide(ctx, agent.Entry{Kind: mcp, Name: herdName, Version: "1.0.0"}, host)
	}
	c, err := a.Open(ctx, address(host), h.Servers(), "")
	if err == nil {
		_, err = c.Register(ctx, defaultGroup, herdName, host)
	}
	return err
}

// census is how many addresses consumers get, and how many connections since the last outage have registered theirs.
type census struct{ listed, registered int }

func (h *herd) count(ctx context.Context) (c census, err error) {
	for _, n := range h.Nodes {
		var page struct {
			Items []struct {
				ConnectedAt time.Time
				Instances   int
			}
		}
		if err := h.ask(ctx, http.MethodGet, n, "/api/v1/clients?limit=1000&node="+n.ID, &page); err != nil {
			return c, err
		}
		for _, client := range page.Items {
			if client.Instances > 0 && client.ConnectedAt.After(h.killed) {
				c.registered++
			}
		}
	}
	var list struct {
		Hosts []struct{}
		Data  struct{ BackendEndpoints []struct{} }
	}
	err = errors.Join(
		h.ask(ctx, http.MethodGet, h.Nodes[0], "/nacos/v1/ns/instance/list?healthyOnly=true&serviceName="+herdName, &list),
		h.ask(ctx, http.MethodGet, h.Nodes[0], "/nacos/v3/admin/ai/mcp?mcpName="+herdName, &list))
	c.listed = len(list.Hosts) + len(list.Data.BackendEndpoints)
	return c, err
}

func (h *herd) complete(ctx context.Context) error {
	c, err := h.count(ctx)
	if err == nil && c != (census{h.size, h.size}) {
		return fmt.Errorf("%d are listed and %d have registered", c.listed, c.registered)
	}
	return err
}

// outage kills all nodes. The old sessions keep addresses listed, so a client is back only when a new connection has its address.
func (h *herd) outage(ctx context.Context) error {
	if err := atOnce(h.Nodes, func(n *cluster.Node) error { return h.Stop(n, syscall.SIGKILL) }); err != nil {
		return err
	}
	h.killed = time.Now()
	time.Sleep(outageTime)
	if err := h.StartAll(); err != nil {
		return err
	}
	h.ready = time.Now()
	incomplete, fewest, registered := h.ready, h.size, 0
	for time.Since(incomplete) < secondConnect && time.Since(h.ready) < sessionEnd {
		c, err := h.count(ctx)
		if err != nil {
			return err
		}
		fewest, registered = min(fewest, c.listed), c.registered
		if registered < h.size {
			incomplete = time.Now()
		}
		time.Sleep(500 * time.Millisecond)
	}
	fmt.Printf("figure %s: %d of %d registered again after %.0f s; at least %d stayed listed\n", h.name, registered, h.size, incomplete.Sub(h.ready).Seconds(), fewest)
	err := h.checkTasks(ctx)
	if min(fewest, registered) < h.size {
		return errors.Join(errors.New("a client was missing"), err)
	}
	return err
}

func (h *herd) checkTasks(ctx context.Context) error {
	failed, dead := 0, make(map[string]int)
	for _, a := range h.agents {
		count, countErr := a.FailedHandshakes(ctx)
		tasks, tasksErr := a.DeadTasks(ctx)
		if err := errors.Join(countErr, tasksErr); err != nil {
			return err
		}
		failed += count
		for _, task := range tasks {
			dead[task]++
		}
	}
	fmt.Printf("figure %s: so far %d failed handshakes, %d dead redo tasks, %d dead health check tasks\n", h.name, failed, dead["redo"], dead["health check"])
	if len(dead) > 0 {
		return fmt.Errorf("tasks of the SDK have died: %v", dead)
	}
	return nil
}

func (h *herd) stay(ctx context.Context) error {
	return throughout(ctx, sessionEnd-time.Since(h.ready), func() error { return h.complete(ctx) })
}
