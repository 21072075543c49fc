package fsm

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

func minimum(service string, n int) command.Command {
	return command.ServiceMinimum{Key: key(service), MinInstances: &n}
}

// richMinimums is richOutages with minimums and gaps.
func richMinimums(t testing.TB) *node {
	n := richOutages(t)
	n.time -= second // so that the marks of richRestore have not expired
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelMinimums}, minimum("left", 2), minimum("job", 0),
		register("left", "10.0.0.1", 2), command.ServiceDelete{Key: key("gone")}))
	return n
}

func TestMinimum_KeepsAnEmptyServiceAndChangesNoList(t *testing.T) {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelMinimums - 1}, register("orders", "10.0.0.1", 80), depart("orders", 80))
	n.refused(minimum("orders", 0), registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelMinimums})
	n.refused(minimum("orders", -1), registry.ErrInvalid)
	n.refused(minimum("orders", registry.MaxInstances+7), registry.ErrInvalid)
	n.refused(command.ServiceMinimum{Key: key("absent")}, registry.ErrServiceNotFound)

	before := n.Service(key("orders"))
	if !n.ok(minimum("orders", 0)).Changed || n.ok(minimum("orders", 0)).Changed {
		t.Error("only the first command is a change")
	}
	load(t, n.FSM, save(t, n.FSM))
	if s := n.Service(key("orders")); s.Manual || s.Revision != before.Revision || s.Stamp != before.Stamp || len(n.state.Empty) > 0 {
		t.Errorf("%+v became %+v; to clean up: %v", before, s, n.state.Empty)
	}
	cleanup := command.ServiceDelete{Key: key("orders"), IfRevision: before.Revision}
	n.refused(command.ServiceDelete{Key: key("orders")}, registry.ErrInvalid)
	n.refused(cleanup, registry.ErrGuardFailed)
	n.all(command.ServiceMinimum{Key: key("orders")}, cleanup)
}

func TestMinimum_OutlastsUpdatesAndReturnsWithARestore(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(minimum("orders", 3), register("orders", "10.0.0.1", 80), command.ServiceUpdate{Key: key("orders")})
	file := save(t, n.FSM)
	n.ok(minimum("orders", 1))
	n.restoreLive(file)
	if got := asJSON(t, n.Service(key("orders")).MinInstances); got != "3" {
		t.Errorf("the minimum is %s", got)
	}
}

func TestGaps_AreKeptFromTheirLevelOn(t *testing.T) {
	n, up, down := newNode(t), register("orders", "10.0.0.1", 80), depart("orders", 80)
	n.all(command.FeatureLevel{Level: command.LevelMinimums - 1}, up, down, up, down, command.FeatureLevel{Level: command.LevelMinimums}, up)
	n.all(subscribeAll, down, command.ServiceDelete{Key: key("orders")}, up, outbox.Subscribe{Name: "all"})
	load(t, n.FSM, save(t, n.FSM))
	var got []string
	for _, g := range n.state.Outbox.Gaps() {
		got = append(got, fmt.Sprintf("%s %d %t", g.Cause, g.Until-g.Since, g.Deleted))
	}
	if text := strings.Join(got, ", "); text != "deregistered 2000 false, deregistered 1000 true" {
		t.Errorf("gaps: %s", text)
	}
}

func TestGaps_AreBoundedAndOutlastARestore(t *testing.T) {
	n := clusterNamed(t, "own")
	file := save(t, n.FSM)
	restart := func(service string) {
		n.all(register(service, "10.0.0.1", 80), depart(service, 80), register(service, "10.0.0.1", 80))
	}
	want := func(count int, oldest string) {
		t.Helper()
		load(t, n.FSM, save(t, n.FSM))
		if gaps := n.state.Outbox.Gaps(); len(gaps) != count || gaps[0].Service != key(oldest) {
			t.Errorf("%d gaps, the oldest %+v; want %d and %s", len(gaps), gaps[0], count, oldest)
		}
	}
	restart("once")
	for range 2 * outbox.MaxServiceGaps {
		restart("loop")
	}
	n.restoreLive(file)
	want(outbox.MaxServiceGaps+1, "once")
	for i := range outbox.MaxGaps - 1 {
		restart(fmt.Sprint("s", i%200))
	}
	want(outbox.MaxGaps, "loop")
}
