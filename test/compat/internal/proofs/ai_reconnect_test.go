package proofs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

var aiLoopback = agent.Host{IP: "127.0.0.1", Port: 1, Weight: 1, Healthy: true, Ephemeral: true}

// The remedy of docs/python.md brings Python clients back after reconnects.
// The agent imports it from the FastAPI example.
func TestAIReconnect(t *testing.T) {
	t.Run("interrupted", aiInterrupted)
	t.Run("outages", aiOutages)
}

// aiNicePython is the command of Python 3 at a low priority. Hundreds of reconnecting clients must not starve the
// nodes, which would lose their leader and close all connections again.
func aiNicePython(t *testing.T) string { return "nice " + commandOf(t, "ai-python") }

// aiInterrupted has Python 2.0.11 and 3.2.0 replace their connections during a redo and during a health check, which
// an outage causes only by chance. Without the remedy both tasks die, the client stays away, and `explain` says so.
// With it, instances, subscriptions and AI endpoints return, while a drain, an edit and a deregistration hold.
func aiInterrupted(t *testing.T) {
	python2 := commandOf(t, "py-2")
	python3 := aiNicePython(t)
	c := startAICluster(t, false)
	apps := map[string]*aiPythonApp{}
	for _, a := range []*aiPythonApp{
		{aiCluster: c, name: "stock-two", command: python2},
		{aiCluster: c, name: "stock-three", command: python3, hasAI: true},
		{aiCluster: c, name: "remedy-two", command: python2, remedy: true},
		{aiCluster: c, name: "remedy-three", command: python3, hasAI: true, remedy: true},
	} {
		apps[a.name] = a
	}
	inAll := func(name string, do func(*aiPythonApp, context.Context, *testing.T)) {
		aiStep(t, name, func(ctx context.Context, t *testing.T) {
			eachSDK(t, slices.Collect(maps.Keys(apps)), func(t *testing.T, app string) { do(apps[app], ctx, t) })
		})
	}
	inAll("Python 2 and 3 start", (*aiPythonApp).start)
	inAll("they register, and reconnect during a redo and a health check", (*aiPythonApp).interrupt)
	inAll("only those with the remedy are back; drains, edits and deregistrations hold", (*aiPythonApp).judge)
}

// aiPythonApp is a Python process. The names of its services begin with its own.
type aiPythonApp struct {
	*aiCluster
	name, command string
	remedy, hasAI bool
	agent         *agent.Agent
	pushes        *agent.Feed
}

func (a *aiPythonApp) start(ctx context.Context, t *testing.T) {
	a.agent = a.startAgent(ctx, t, a.name, a.command)
	if a.remedy {
		must(t, a.agent.Remedy(ctx))
	}
}

func (a *aiPythonApp) interrupt(ctx context.Context, t *testing.T) {
	const instance = "/nacos/v1/ns/instance?ip=127.0.0.1&port=1&serviceName="
	const withoutBeats = "preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000"
	a.register(ctx, t)
	must(t, a.Command("drain", a.name+"-drained", aiAddress(aiLoopback), "--yes"))
	must(t, a.ask(ctx, http.MethodPut, a.Nodes[0], instance+a.name+"-edited&weight=0", nil))
	must(t, a.agent.Interrupt(ctx))
	must(t, a.ask(ctx, http.MethodPost, a.Nodes[0], instance+a.name+"-subscribed&metadata="+withoutBeats, nil))
}

func (a *aiPythonApp) register(ctx context.Context, t *testing.T) {
	naming, err := a.agent.Open(ctx, "naming", a.Servers(), "")
	must(t, err)
	for _, suffix := range []string{"-plain", "-drained", "-edited", "-deregistered"} {
		_, err = naming.Register(ctx, defaultGroup, a.name+suffix, aiLoopback)
		must(t, err)
	}
	a.pushes, err = naming.Subscribe(ctx, defaultGroup, a.name+"-subscribed")
	must(t, err)
	must(t, naming.Deregister(ctx, defaultGroup, a.name+"-deregistered", aiLoopback))
	if !a.hasAI {
		return
	}
	ai, err := a.agent.OpenAI(ctx, "ai", a.Servers(), agent.Account{})
	must(t, err)
	for _, kind := range aiBothKinds {
		must(t, ai.Provide(ctx, agent.Entry{Kind: kind, Name: a.name, Version: "1.0.0"}, aiLoopback))
	}
}

// judge goes on for a whole redo period, in which a stock client could still return, or a deregistered instance.
func (a *aiPythonApp) judge(ctx context.Context, t *testing.T) {
	check := func() error { return errors.Join(a.checkClient(ctx), a.checkInstances(ctx)) }
	aiEventually(t, check)
	aiThroughout(t, aiPythonRedo, check)
}

func (a *aiPythonApp) checkClient(ctx context.Context) error {
	dead, err := a.agent.DeadTasks(ctx)
	if err != nil {
		return err
	}
	pushed := slices.ContainsFunc(a.pushes.Since(0), func(l agent.Line) bool { return len(l.Hosts) > 0 })
	redoes := !slices.Contains(dead, "redo")
	checksHealth := !slices.Contains(dead, "health check")
	if pushed != a.remedy || redoes != a.remedy || checksHealth != a.remedy {
		return fmt.Errorf("dead tasks %q; the subscription works: %t", dead, pushed)
	}
	return nil
}

func (a *aiPythonApp) checkInstances(ctx context.Context) error {
	verdicts := map[string]string{
		"-plain":        "returned",
		"-drained":      "overridden",
		"-edited":       "zero-weight",
		"-deregistered": "gone",
	}
	if a.hasAI {
		verdicts["::1.0.0&group=mcp-endpoints"] = "returned"
		verdicts["::1.0.0&group=agent-endpoints"] = "returned"
	}
	for suffix, want := range verdicts {
		lost := !a.remedy && want != "gone"
		if lost {
			want = "gone"
		}
		var got struct{ Verdict, Summary string }
		path := "/api/v1/explain?protocol=v2&ip=127.0.0.1&service=" + a.name + suffix
		if err := a.ask(ctx, http.MethodGet, a.Nodes[0], path, &got); err != nil {
			return err
		}
		if got.Verdict != want || strings.Contains(got.Summary, "has not registered again") != lost {
			return fmt.Errorf("%s%s: want %s, got %s: %s", a.name, suffix, want, got.Verdict, got.Summary)
		}
	}
	return nil
}
