package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/census"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/runbook"
)

const (
	// drillSDK is the one agent of a drill.
	drillSDK = "java-2"
	// sessionsOutlast is the session TTL, and the time to evict and to push.
	sessionsOutlast = 33 * time.Second
)

// drill is one run of a runbook. It is the runbook's Clients.
type drill struct {
	*drillServices
	*drillConfigs
	dubbo  *dubboPair
	world  *world
	log    *faultLog
	census census.Census
	start  time.Time

	problems []string
}

var _ runbook.Clients = (*drill)(nil)

// runDrill carries out one drill in s.dir, and leaves its result there.
func runDrill(ctx context.Context, s drillSettings, book runbook.Drill) error {
	d := &drill{world: &world{}, log: &faultLog{}, start: time.Now()}
	defer d.world.close()
	err := d.world.start(ctx, settings{binary: s.binary, sdks: []sdk{{drillSDK, s.java, profiles[drillSDK]}}}, s.dir,
		func(c *cluster.Cluster) error { return book.Prepare(c, s.seed, s.previous) })
	if err != nil {
		return err
	}
	ctx, fail := context.WithCancelCause(ctx)
	d.drillServices, d.drillConfigs, d.dubbo = newDrillServices(ctx, d.world, d.log, fail), newDrillConfigs(d.world, d.log), &dubboPair{world: d.world}
	defer d.wait()
	defer fail(nil)
	if err := d.setUp(ctx, book); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	o := runbook.Operator{Cluster: d.world.cluster, Relay: d.world.relay, Census: &d.census, Clients: d, Binary: s.binary, Say: d.say, Fail: d.fail}
	if err = o.Run(ctx, book, s.seed); err == nil {
		err = d.finish(ctx)
	}
	if err = cmp.Or(context.Cause(ctx), err); err != nil {
		d.fail(err)
	}
	return d.assess(book.Name, s.seed).save(s.dir)
}

func (d *drill) setUp(ctx context.Context, book runbook.Drill) error {
	if err := d.drillServices.start(ctx); err != nil {
		return err
	}
	d.say("the publisher and its listeners start")
	if err := d.drillConfigs.start(ctx); err != nil {
		return err
	}
	if book.LateDubbo {
		return nil
	}
	return d.StartDubbo(ctx)
}

// finish starts a new Dubbo consumer, and waits until late losses have shown and the clients hold the last state.
func (d *drill) finish(ctx context.Context) error {
	d.say("a new Dubbo consumer starts")
	if err := d.dubbo.arrive(ctx); err != nil {
		return err
	}
	d.Outlast(ctx)
	if err := d.drillConfigs.finish(ctx); err != nil {
		return err
	}
	// What is still wrong after that is in the verdict.
	for end := time.Now().Add(pushLag); time.Now().Before(end) && sleep(ctx, attemptPause); {
		h := d.history()
		if len(h.Configs.Behind()) == 0 && !slices.ContainsFunc(judge.Judge(h.Instances, h.Consumers).Findings, func(f judge.Finding) bool { return f.Final }) {
			break
		}
	}
	return nil
}

func (d *drill) wait() {
	d.census.Wait()
	d.drillServices.running.Wait()
	d.drillConfigs.running.Wait()
	d.dubbo.running.Wait()
}

func (d *drill) history() *history {
	h := &history{Start: d.start, Faults: d.log.all(), Configs: d.drillConfigs.history()}
	h.Instances, h.Consumers, h.Links = d.drillServices.histories(), d.drillServices.views(), d.drillServices.links()
	if g := d.dubbo.providerGate; g != nil {
		h.Links["dubbo-greeter"] = g.Links()
	}
	for _, n := range d.world.nodes {
		h.Nodes = append(h.Nodes, n.ID)
	}
	h.End = time.Now()
	return h
}

func (d *drill) say(format string, args ...any) {
	fmt.Printf("      %5.1f s  %s\n", time.Since(d.start).Seconds(), fmt.Sprintf(format, args...))
}

func (d *drill) fail(err error) {
	d.problems = append(d.problems, fmt.Sprintf("at %.1f s: %v", time.Since(d.start).Seconds(), err))
}

func (d *drill) Down(n *cluster.Node) (up func()) {
	node := slices.Index(d.world.nodes, n)
	if n == nil {
		node = gate.Any
	} else if node < 0 {
		return func() {} // no client knows a spare machine
	}
	return d.log.begin(faultEntry{Effect: nodeDown, Node: node})
}

func (d *drill) KeepAway(nodes ...*cluster.Node) {
	for _, n := range nodes {
		d.world.onGates(func(g *gate.Gate) { g.Block(slices.Index(d.world.nodes, n)) })
	}
}

func (d *drill) KeepConsumersAway() {
	d.dubbo.callerGate.Block(gate.Any)
	for _, c := range d.subscribers {
		c.gate.Block(gate.Any)
	}
}

func (d *drill) LetIn() { d.world.onGates((*gate.Gate).Unblock) }

func (d *drill) StartDubbo(ctx context.Context) error {
	d.say("the Dubbo provider and its consumer start")
	return d.dubbo.start(ctx)
}

func (d *drill) Arrive(ctx context.Context, asOf time.Time, nodes ...*cluster.Node) error {
	var at []int
	for _, n := range nodes {
		at = append(at, slices.Index(d.world.nodes, n))
	}
	if len(at) == 0 {
		at = []int{gate.Any}
	}
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	return each([]func() error{
		func() error { return d.drillServices.arrive(ctx, at) },
		func() error { return d.drillConfigs.arrive(ctx, asOf, at) },
	}, func(_ int, arrive func() error) error { return arrive() })
}

func (d *drill) Outlast(ctx context.Context) {
	last := d.start
	if n := len(d.restores); n > 0 { // leases start afresh
		last = d.restores[n-1].At
	}
	for _, e := range d.log.all() {
		end := e.To
		if end.Equal(judge.Never) { // a machine that is gone for good
			end = e.From
		}
		if end.After(last) {
			last = end
		}
	}
	sleep(ctx, time.Until(last.Add(sessionsOutlast)))
}
