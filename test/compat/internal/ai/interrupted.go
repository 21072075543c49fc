package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const defaultGroup = "DEFAULT_GROUP"

var loopback = agent.Host{IP: "127.0.0.1", Port: 1, Weight: 1, Healthy: true, Ephemeral: true}

// application is a Python process whose SDK replaces its connections at the worst moments. Its services begin with its name.
type application struct {
	*world
	name, program string
	remedy, hasAI bool
	agent         *agent.Agent
	pushes        *agent.Feed
}

// interrupted provokes the loss that an outage causes only by chance, in each SDK with and without the manual's remedy.
func interrupted(ctx context.Context, w *world) error {
	if err := w.startNodes(ctx, false); err != nil {
		return err
	}
	apps := []*application{
		{world: w, name: "stock-two", program: "python-2"},
		{world: w, name: "stock-three", program: "python", hasAI: true},
		{world: w, name: "remedy-two", program: "python-2", remedy: true},
		{world: w, name: "remedy-three", program: "python", hasAI: true, remedy: true},
	}
	each := func(do func(*application, context.Context) error) func(context.Context) error {
		return func(ctx context.Context) error {
			return atOnce(apps, func(a *application) error { return do(a, ctx) })
		}
	}
	return w.inTurn(ctx,
		step{"Python 2 and 3 start", each((*application).start)},
		step{"they register, and reconnect during a redo and a health check", each((*application).interrupt)},
		step{"only those with the remedy are back; drains, edits and deregistrations hold", each((*application).judge)})
}

func (a *application) start(ctx context.Context) (err error) {
	a.agent, err = a.startAgent(ctx, a.program, a.name)
	if err != nil || !a.remedy {
		return err
	}
	return a.agent.Remedy(ctx)
}

func (a *application) interrupt(ctx context.Context) error {
	if err := errors.Join(a.register(ctx), a.provide(ctx)); err != nil {
		return err
	}
	const instance = "/nacos/v1/ns/instance?ip=127.0.0.1&port=1&serviceName="
	const withoutBeats = "preserved.heart.beat.timeout=600000,preserved.ip.delete.timeout=600000"
	return errors.Join(
		a.Command("drain", a.name+"-drained", address(loopback), "--yes"),
		a.ask(ctx, http.MethodPut, a.Nodes[0], instance+a.name+"-edited&weight=0", nil),
		a.agent.Interrupt(ctx),
		a.ask(ctx, http.MethodPost, a.Nodes[0], instance+a.name+"-subscribed&metadata="+withoutBeats, nil))
}

func (a *application) register(ctx context.Context) error {
	c, err := a.agent.Open(ctx, "naming", a.Servers(), "")
	if err != nil {
		return err
	}
	for _, suffix := range []string{"-plain", "-drained", "-edited", "-deregistered"} {
		if _, err := c.Register(ctx, defaultGroup, a.name+suffix, loopback); err != nil {
			return err
		}
	}
	a.pushes, err = c.Subscribe(ctx, defaultGroup, a.name+"-subscribed")
	return errors.Join(err, c.Deregister(ctx, defaultGroup, a.name+"-deregistered", loopback))
}

func (a *application) provide(ctx context.Context) error {
	if !a.hasAI {
		return nil
	}
	c, err := a.agent.OpenAI(ctx, "ai", a.Servers(), agent.Account{})
	if err != nil {
		return err
	}
	return errors.Join(
		c.Provide(ctx, agent.Entry{Kind: mcp, Name: a.name, Version: "1.0.0"}, loopback),
		c.Provide(ctx, agent.Entry{Kind: "a2a", Name: a.name, Version: "1.0.0"}, loopback))
}

// judge goes on for a whole redo period, in which a stock client could still return, or a deregistered instance.
func (a *application) judge(ctx context.Context) error {
	check := func() error { return errors.Join(a.checkClient(ctx), a.checkInstances(ctx)) }
	if err := eventually(ctx, check); err != nil {
		return err
	}
	return throughout(ctx, pythonRedo, check)
}

func (a *application) checkClient(ctx context.Context) error {
	dead, err := a.agent.DeadTasks(ctx)
	if err != nil {
		return err
	}
	pushed := slices.ContainsFunc(a.pushes.Since(0), func(l agent.Line) bool { return len(l.Hosts) > 0 })
	if pushed != a.remedy || slices.Contains(dead, "redo") == a.remedy || slices.Contains(dead, "health check") == a.remedy {
		return fmt.Errorf("%s: dead tasks %q; its subscription works: %t", a.name, dead, pushed)
	}
	return nil
}

func (a *application) checkInstances(ctx context.Context) error {
	verdicts := map[string]string{"-plain": "returned", "-drained": "overridden", "-edited": "zero-weight", "-deregistered": "gone"}
	if a.hasAI {
		verdicts["::1.0.0&group=mcp-endpoints"], verdicts["::1.0.0&group=agent-endpoints"] = "returned", "returned"
	}
	for suffix, want := range verdicts {
		lost := !a.remedy && want != "gone"
		if lost {
			want = "gone"
		}
		var got struct{ Verdict, Summary string }
		if err := a.ask(ctx, http.MethodGet, a.Nodes[0], "/api/v1/explain?protocol=v2&ip=127.0.0.1&service="+a.name+suffix, &got); err != nil {
			return err
		}
		if got.Verdict != want || strings.Contains(got.Summary, "has not registered again") != lost {
			return fmt.Errorf("%s%s: want %s, got %s: %s", a.name, suffix, want, got.Verdict, got.Summary)
		}
	}
	return nil
}
