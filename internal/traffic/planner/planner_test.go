package planner

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

type catalog map[registry.ServiceKey]*registry.Service

func (c catalog) Service(k registry.ServiceKey) *registry.Service { return c[k] }

func (c catalog) Services(namespace string) (all []*registry.Service) {
	for k, s := range c {
		if k.Namespace == namespace {
			all = append(all, s)
		}
	}
	return all
}

func (c catalog) add(k registry.ServiceKey, instances ...*registry.Instance) {
	slices.SortFunc(instances, func(a, b *registry.Instance) int { return a.Address.Compare(b.Address) })
	c[k] = registry.Assemble(registry.Service{Key: k}, instances)
}

func (c catalog) state(rules ...*fallback.Rule) State {
	return State{Catalog: c, Override: func(registry.InstanceKey) *registry.Override { return nil }, Fallbacks: fallback.NewRules(rules)}
}

func instance(cluster, ip string) *registry.Instance {
	return &registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: cluster, IP: ip, Port: 80}, Healthy: true, Enabled: true, Weight: 1}}
}

func drain(t testing.TB, namespace, term string) Drain {
	s, err := standing.Parse(standing.Selector{Namespace: namespace, Terms: []string{term}})
	if err != nil {
		t.Fatal(err)
	}
	return Drain{Selector: s}
}

func TestRun(t *testing.T) {
	pay, mirrored := registry.NewServiceKey("prod", "", "pay"), registry.NewServiceKey("west", "", "pay")
	a, b, remote := instance("A", "127.1.0.1"), instance("B", "[::ffff:127.1.0.2]"), instance("A", "127.2.0.1")
	unhealthy := instance("A", "127.2.0.2")
	unhealthy.Healthy = false
	toWest := &fallback.Rule{Scope: fallback.Scope{Namespace: "prod"}, Sources: []fallback.Scope{{Namespace: "west"}}}
	disable := func(in *registry.Instance) Change {
		return Override{Key: in.In(pay), Values: &registry.Override{Enabled: new(false)}}
	}
	removeOwn := []Change{Deregister{a.In(pay)}, Deregister{b.In(pay)}}
	for name, row := range map[string]struct {
		west    []*registry.Instance
		stale   []string
		changes []Change
		want    Outcome
	}{
		"one of two leaves": {changes: []Change{disable(a)}, want: Outcome{Serving: 1, Turns: true}},
		"without its own instances it fails over": {west: []*registry.Instance{remote}, changes: removeOwn,
			want: Outcome{After: Failover, Worse: true, Verdict: Failover, Step: 1, Serving: 1, Source: mirrored, LosesLast: true, Switches: true, Turns: true}},
		"a stale source": {west: []*registry.Instance{remote}, stale: []string{"west"}, changes: removeOwn,
			want: Outcome{After: StaleFailover, Worse: true, Verdict: StaleFailover, Step: 1, Serving: 1, Source: mirrored, LosesLast: true, Switches: true, Turns: true}},
		"an unhealthy source": {west: []*registry.Instance{unhealthy}, changes: removeOwn,
			want: Outcome{After: Outage, Worse: true, Verdict: Outage, Step: 1, LosesLast: true, Turns: true}},
		"a source with the same address in another spelling and cluster": {west: []*registry.Instance{instance("C", "127.1.0.2")}, changes: removeOwn,
			want: Outcome{After: Outage, Worse: true, Verdict: Outage, Step: 1, Source: mirrored, LosesLast: true, Switches: true, Turns: true}},
		"a borrowed list below the minimum": {west: []*registry.Instance{remote}, changes: []Change{Minimum{pay, 2}, drain(t, "prod", "all")},
			want: Outcome{After: BelowMinimum, Worse: true, Verdict: BelowMinimum, Step: 1, Serving: 1, Minimum: 2, Source: mirrored, LosesLast: true, Switches: true, Turns: true}},
		"an outage between two steps": {changes: []Change{disable(instance("B", "127.1.0.2")), drain(t, "prod", "cluster=A"), Override{Key: b.In(pay)}},
			want: Outcome{Worse: true, Verdict: Outage, Step: 1, LosesLast: true, Turns: true}},
		"an override precedes its instance": {changes: []Change{disable(remote), Register{pay, remote.Spec}}, want: Outcome{Serving: 2}},
	} {
		c := catalog{}
		c.add(pay, a, b)
		c.add(mirrored, row.west...)
		state := c.state(toWest)
		state.Fallbacks = state.Fallbacks.WithStale(row.stale)
		f, err := Run(state, row.changes)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := f.Outcome(pay); got != row.want {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, row.want)
		}
		if !slices.Equal(c[pay].Instances(), []*registry.Instance{a, b}) {
			t.Errorf("%s: the plan has changed the state", name)
		}
	}
}

// fleet has services of 100 instances in namespace prod, which lab borrows, and 32 rules that empty them step by step.
func fleet(t testing.TB, instances int) (State, []Change) {
	c := catalog{}
	for s := range instances / 100 {
		var all []*registry.Instance
		for i := range 100 {
			all = append(all, instance("DEFAULT", fmt.Sprintf("127.%d.0.%d", i%standing.MaxInNamespace, i+1)))
		}
		c.add(registry.NewServiceKey("prod", "", fmt.Sprint("s", s)), all...)
	}
	var changes []Change
	for i := range standing.MaxInNamespace {
		changes = append(changes, drain(t, "prod", fmt.Sprintf("network=127.%d.0.0/16", i)))
	}
	return c.state(&fallback.Rule{Scope: fallback.Scope{Namespace: "lab"}, Sources: []fallback.Scope{{Namespace: "prod"}}}), changes
}

func TestRun_WorkGrowsLinearlyAndIsBounded(t *testing.T) {
	work := func(instances int) int {
		f, err := Run(fleet(t, instances))
		if err != nil {
			t.Fatal(err)
		}
		return f.after.work
	}
	small, large := work(100), work(1000)
	if large > 10*small || 100*large > MaxWork {
		t.Errorf("100 instances take %d units and 1,000 take %d", small, large)
	}
	state, _ := fleet(t, 10_000)
	_, err := Run(state, slices.Repeat([]Change{drain(t, "prod", "cluster=none")}, MaxWork/10_000))
	if !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v", err)
	}
}

func TestRun_ReservesWhatItKeeps(t *testing.T) {
	state, _ := fleet(t, 100)
	hold := drain(t, "prod", "all")
	flapping := slices.Repeat([]Change{hold, Drain{Selector: hold.Selector, End: true}}, 1000)
	errFull := errors.New("full")
	room := 256 << 10
	state.Reserve = func(bytes int) error {
		room -= bytes
		if room < 0 {
			return errFull
		}
		return nil
	}
	_, err := Run(state, flapping[:2])
	if err != nil {
		t.Errorf("two steps: %v", err)
	}
	_, err = Run(state, flapping)
	if !errors.Is(err, errFull) {
		t.Errorf("%d steps: %v", len(flapping), err)
	}
}
