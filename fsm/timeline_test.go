package fsm

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// richTimeline is richSessions at the level of operations, with overrides and every kind of event.
func richTimeline(tb testing.TB) *node {
	tb.Helper()
	n := richSessions(tb)
	n.ok(command.FeatureLevel{Level: command.LevelOperations})
	c := register("orders", "10.0.0.1", 80)
	n.ok(by(alice, c))
	n.ok(c) // no change, no event
	c.Spec.Weight = 2.5
	n.ok(c)
	n.ok(by(alice, drain(80, 5)))
	n.ok(command.Patch{Key: ordersAt(80), Enabled: new(bool), Metadata: new(registry.Metadata)})
	for _, healthy := range []bool{false, true} {
		in := n.Instance(ordersAt(80))
		item := command.HealthItem{Lease: in.Lease, Grant: in.Grant, Healthy: healthy}
		n.ok(command.HealthBatch{Term: n.term, Items: []command.HealthItem{item}})
	}
	n.evictSilent(80)
	n.ok(command.OverrideExpire{Term: n.term, Now: 5})
	n.ok(publish("c4", 80, 81))
	n.ok(publish("c4", 80))
	n.closeSession("c4")
	n.ok(command.SessionCloseEpochs{Node: "n2", Epoch: 9})
	n.ok(command.ServiceCreate{Key: key("made")})
	n.ok(command.ServiceUpdate{Key: key("made"), Spec: registry.ServiceSpec{ProtectThreshold: 0.5}})
	n.ok(command.ServiceDelete{Key: key("made")})
	n.ok(command.Deregister{Key: spec("10.0.0.4", 0).In(registry.NewServiceKey("dev", "", "orders"))})
	n.ok(n.EmptyServices(n.time, 1)[0])
	n.ok(by(registry.Origin{Agent: "\x1b[2J\xff"}, c))
	n.ok(drain(80, 0))
	return n
}

func TestTimeline_SaysWhatWhoAndWhy(t *testing.T) {
	var got strings.Builder
	for _, e := range slices.Backward(richTimeline(t).Inspector().Events(timeline.Query{})) {
		fmt.Fprintf(&got, "\n%d %s", e.Port, e.Summary())
	}
	const want = `
80 registered by alice from 10.0.0.9 (curl/8.5)
80 updated: weight 1 -> 2.5
80 drain set by alice from 10.0.0.9 (curl/8.5): disk swap
80 edited: enabled true -> false, metadata
80 unhealthy because its heartbeats stopped
80 recovered on a heartbeat
80 evicted after 30.2s without a heartbeat
80 override cleared at its time limit: no longer drained (disk swap)
80 registered from 10.0.0.9 (test)
81 registered from 10.0.0.9 (test)
81 deregistered from 10.0.0.9 (test)
80 disconnected because the connection ended
1 disconnected because the node that had the connection was lost
0 service created
0 service edited: threshold 0 -> 0.5
0 service deleted
0 deregistered
0 cleaned up because it stayed empty
80 registered (?[2J?)
80 drain set: disk swap`
	if got.String() != want {
		t.Errorf("timeline:%s\nwant:%s", got.String(), want)
	}
}

func TestInstance_KnowsItsAgeAndClient(t *testing.T) {
	n := timelineNode(t)
	n.ok(publish("c1", 80))
	since := n.time
	check := func(want registry.Origin) {
		t.Helper()
		if in := n.Instance(ordersAt(80)); in.Since != since || *in.Origin != want {
			t.Errorf("since %d from %+v, want %d from %+v", in.Since, in.Origin, since, want)
		}
	}
	n.ok(by(alice, command.Patch{Key: ordersAt(80), Weight: new(float64)}))
	check(session("c1").Origin())
	n.ok(by(alice, register("orders", "10.0.0.1", 80)))
	check(alice)
	n.evictSilent(80) // the session that waited returns
	check(session("c1").Origin())
}

func TestTimeline_FlappingInstanceKeepsOthersEvents(t *testing.T) {
	n := timelineNode(t)
	for port := range uint16(100) {
		n.ok(register("orders", "10.0.0.1", port))
	}
	for range 100 {
		n.evictSilent(7)
		n.ok(register("orders", "10.0.0.1", 7))
	}
	all, own := n.Inspector().Events(timeline.Query{}), n.Inspector().Events(timeline.Query{Port: 7})
	if len(all) != timeline.PerService || len(own) != timeline.PerKey || own[len(own)-1].Seq != 297 {
		t.Errorf("%d events, of the flapping instance %s", len(all), asJSON(t, own))
	}
	if _, d := n.Digest(); recount(t, n.FSM) != d {
		t.Error("the digest kept is not that of the state")
	}
}

// A node that starts from a snapshot of a full timeline drops the same events as the others.
func TestTimeline_IsBoundedInAll(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	const events = 16_000
	n, long := timelineNode(t), strings.Repeat("x", 250)
	nth := func(i int) command.Command { return register(fmt.Sprint(long, long, i/20), long, uint16(i)) }
	n.ApplyBatch(packed(n.script, 0, events-100, nth))
	restored := newFSM(t, Options{})
	load(t, restored, save(t, n.FSM))
	rest := packed(n.script, events-100, events, nth)
	n.ApplyBatch(rest)
	restored.ApplyBatch(rest)
	kept, size := n.Inspector().Events(timeline.Query{}), 0
	for _, e := range kept {
		size += e.Size()
	}
	if size > timeline.MaxBytes || size < timeline.MaxBytes-2048 || kept[len(kept)-1].Seq != uint64(events-len(kept)+1) {
		t.Errorf("%d events of %d bytes, the oldest is %d", len(kept), size, kept[len(kept)-1].Seq)
	}
	if n.state.Sum != restored.state.Sum {
		t.Error("the digests differ")
	}
}

func TestActivity_CountsAnHourOfEventsDroppedOrNot(t *testing.T) {
	n := timelineNode(t)
	for minute := range uint16(90) {
		n.time = int64(100+minute) * timeline.MinuteMs
		n.ok(register("orders", "10.0.0.1", minute))
		n.ok(register("orders", "10.0.0.2", minute))
	}
	got := n.Inspector().Activity()
	want := timeline.Minute{Start: 130 * timeline.MinuteMs, Counts: [timeline.KindEnd]uint32{timeline.Registered: 2}}
	if _, d := n.Digest(); len(got) != timeline.Minutes || got[0] != want || recount(t, n.FSM) != d {
		t.Errorf("minutes %v", got)
	}
}

func TestInspector_EventsByQuery(t *testing.T) {
	n := richTimeline(t)
	onlyDev := func(k registry.ServiceKey) bool {
		n.ok(command.NoOp{}) // would never return under the state's lock
		return k.Namespace == "dev"
	}
	for want, q := range map[string]timeline.Query{
		"[20 19]":    {Limit: 2},
		"[4 3]":      {After: 2, Before: 5},
		"[20]":       {Since: n.time},
		"[13 12]":    {Kind: timeline.Disconnected},
		"[11 10]":    {IP: "10.0.0.1", Port: 81},
		"[16 15]":    {Namespace: "public", Grouped: key("made").Grouped, Limit: 2},
		"[17 13]":    {MayRead: onlyDev, Limit: 2, Before: 18},
		"[18 17 13]": {MayRead: onlyDev, Limit: 4},
		"[]":         {Cluster: "other"},
	} {
		var got []uint64
		for _, e := range n.Inspector().Events(q) {
			got = append(got, e.Seq)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%+v: %v, want %s", q, got, want)
		}
	}
}

func TestRestore_ContradictoryTimeline(t *testing.T) {
	c := drain(80, 0)
	override := codec.AppendOverride(nil, &c.Override)
	var events [][]byte
	for seq := range uint64(timeline.PerService + 1) {
		events = append(events, codec.AppendEvent(nil, &timeline.Event{Seq: seq + 1, Kind: timeline.Edited}))
	}
	for want, records := range map[string][][]byte{
		"twice":         {override, override},
		"must set":      {codec.AppendOverride(nil, &registry.Override{})},
		"cannot follow": {events[1], events[0]},
		"exceeds":       events,
	} {
		start := [][]byte{
			codec.AppendGlobals(nil, codec.Globals{Level: Level}), codec.AppendSwitches(nil, registry.DefaultSwitches()),
		}
		_, _, err := state.Read(bytes.NewReader(forge(t, codec.SnapshotHeader{Level: Level}, append(start, records...)...)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want an error with %q", err, want)
		}
	}
}
