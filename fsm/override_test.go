package fsm

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var alice = registry.Origin{User: "alice", Addr: "10.0.0.9", Agent: "curl/8.5"}

// by is a command as a node proposes it for a caller.
func by(o registry.Origin, c command.Command) command.Command {
	return command.Annotate(c, &command.Note{Origin: o}, Level)
}

func timelineNode(tb testing.TB) *node {
	tb.Helper()
	n := newNode(tb)
	n.ok(command.FeatureLevel{Level: command.LevelOperations})
	return n
}

func ordersAt(port uint16) registry.InstanceKey { return spec("10.0.0.1", port).In(key("orders")) }

func drain(port uint16, until int64) command.OverrideSet {
	return command.OverrideSet{Override: registry.Override{
		Key: ordersAt(port), Enabled: new(bool), Reason: "disk swap", Author: "alice", Until: until,
	}}
}

// evictSilent evicts an instance of orders as the leader does.
func (n *node) evictSilent(port uint16) {
	n.tb.Helper()
	n.ok(command.Envelope{
		Command: command.EvictBatch{Term: n.term, Items: []registry.LeaseRef{{}, n.Instance(ordersAt(port)).LeaseRef()}},
		Note:    command.Note{SilentMs: []uint32{1, 30_200}},
	})
}

func TestOverride_SurvivesAllButDeregistration(t *testing.T) {
	n, again := timelineNode(t), register("orders", "10.0.0.1", 80)
	n.ok(drain(80, 0))
	for _, step := range []struct {
		name string
		do   func()
	}{
		{"the first registration", func() { n.ok(again) }},
		{"a re-registration", func() { again.Spec.Weight = 2; n.ok(again) }},
		{"an eviction", func() { n.evictSilent(80); n.ok(publish("c1", 80)) }},
		{"a lost connection and the clean-up", func() {
			n.closeSession("c1")
			n.ok(command.ServiceDelete{Key: key("orders")})
			n.ok(again)
		}},
		{"a restart", func() { load(t, n.FSM, save(t, n.FSM)) }},
	} {
		step.do()
		if in := n.Instance(ordersAt(80)); in.Enabled || !in.Registered().Enabled || in.Override() == nil {
			t.Fatalf("after %s: %+v", step.name, in)
		}
	}
	if _, same := n.Unchanged(again); !same {
		t.Error("an override makes the client's identical registration a change")
	}
	n.ok(command.Deregister{Key: ordersAt(80)})
	if n.ok(again); !n.Instance(ordersAt(80)).Enabled {
		t.Error("the override survived the deregistration")
	}
}

func TestOverrideExpire_IsGuardedAndBounded(t *testing.T) {
	n := timelineNode(t)
	for port := range uint16(command.MaxExpired + 3) {
		n.ok(drain(port, 100))
	}
	n.ok(drain(0, 101)) // extended after the leader found it due
	n.ok(drain(1, 0))
	n.refused(command.OverrideExpire{Term: n.term - 1, Now: 100}, registry.ErrGuardFailed)
	for _, want := range []int{3, 2, 2} {
		n.ok(command.OverrideExpire{Term: n.term, Now: 100})
		if got := len(n.Inspector().Overrides()); got != want || n.Inspector().OverrideDue(100) != (want > 2) {
			t.Fatalf("%d overrides left, want %d", got, want)
		}
	}
}

func TestOverrideSet_Refusals(t *testing.T) {
	sessionNode(t).refused(drain(80, 0), registry.ErrUnsupported)
	sessionNode(t).refused(by(alice, register("orders", "10.0.0.1", 80)), registry.ErrUnsupported)
	n, negative := timelineNode(t), -1.0
	for field, spoil := range map[string]func(*registry.Override){
		"override": func(o *registry.Override) { o.Enabled = nil },
		"weight":   func(o *registry.Override) { o.Weight = &negative },
		"ip":       func(o *registry.Override) { o.Key.IP = "" },
		"until":    func(o *registry.Override) { o.Until = -1 },
		"author":   func(o *registry.Override) { o.Author = "a\nb" },
		"reason":   func(o *registry.Override) { o.Reason = strings.Repeat("r", registry.MaxOverrideReason+1) },
		"metadata": func(o *registry.Override) { o.Metadata = registry.Metadata{{Key: registry.KeyBeatTimeout}} },
	} {
		c := drain(80, 0)
		spoil(&c.Override)
		if err := n.refused(c, registry.ErrInvalid); err.Field != field {
			t.Errorf("bad %s: %v", field, err)
		}
	}
	n.ApplyBatch(packed(n.script, 0, registry.MaxOverrides+1, func(i int) command.Command { return drain(uint16(i), 0) }))
	if got := n.state.Overrides.Len(); got != registry.MaxOverrides {
		t.Errorf("%d overrides", got)
	}
	if n.ok(drain(1, 0)).Changed || !n.ok(drain(1, 5)).Changed {
		t.Error("at the limit, an equal override must change nothing and another must replace it")
	}
}

// Of two writers who read the same revision one wins, even inside one entry.
func TestIfRevision_OneOfTwoWritersWins(t *testing.T) {
	n := timelineNode(t)
	for _, c := range []struct {
		create, change command.Command
		revision       func() uint64
	}{
		{
			command.ServiceCreate{Key: key("orders")},
			command.ServiceUpdate{Key: key("orders"), Spec: registry.ServiceSpec{ProtectThreshold: 0.5}},
			func() uint64 { return n.Service(key("orders")).Revision },
		},
		{
			register("orders", "10.0.0.1", 80), command.Patch{Key: ordersAt(80), Weight: new(float64)},
			func() uint64 { return n.Instance(ordersAt(80)).Revision() },
		},
		{drain(80, 0), drain(80, 5), func() uint64 { return n.Inspector().Override(ordersAt(80)).Revision }},
	} {
		n.refused(command.IfRevision(c.create, 7), registry.ErrGuardFailed)
		n.ok(command.IfRevision(c.create, 0))
		n.refused(command.IfRevision(c.create, 0), registry.ErrGuardFailed)
		change := by(alice, command.IfRevision(c.change, c.revision()))
		results := n.Apply(n.entry(change, change)).([]command.Result)
		if results[0].Err != nil || results[1].Err == nil || !results[1].Err.Is(registry.ErrGuardFailed) {
			t.Errorf("%T twice: %+v", c.change, results)
		}
	}
	n.refused(command.IfRevision(command.EvictBatch{}, 0), registry.ErrInvalid)
}
