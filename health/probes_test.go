package health

import (
	"context"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/health/probe"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// refusing is a checker to which every host says no.
type refusing struct{}

func (refusing) Check(context.Context, string, registry.Checker) (probe.Outcome, string) {
	return probe.Refused, "failed"
}

func TestProbes_ReachTheLogAndFollowTheFeed(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		spec := specOf(address(1))
		spec.Ephemeral = false
		key := w.register(spec)
		n2.monitor.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: testService}) // no leader: no matter
		time.Sleep(5 * time.Second)
		if got := w.health(key); got != "up" {
			t.Fatalf("%s: nobody told of the change", got)
		}
		n1.monitor.ServiceChanged(notify.ChangeTask{Kind: notify.TaskChange, Key: testService})
		time.Sleep(3 * time.Second)
		if got := w.health(key); got != "down" {
			t.Errorf("%s after a refused probe", got)
		}
		spec.Address = address(2)
		other := w.register(spec)
		n1.monitor.ServiceChanged(notify.ChangeTask{Kind: notify.TaskResync})
		time.Sleep(3 * time.Second)
		if got := w.health(other); got != "down" {
			t.Errorf("%s after a resync and a refused probe", got)
		}
		for _, l := range w.commands() {
			if b, ok := l.command.(command.ProbeBatch); !ok || b.Term != 1 {
				t.Errorf("unexpected %#v", l.command)
			}
		}
		time.Sleep(time.Hour)
		if got := w.health(key); got != "down" {
			t.Errorf("%s: persistent instances never expire", got)
		}
	}, func(o *Options) { o.Probe.Checkers = map[string]probe.Checker{registry.CheckTCP: refusing{}} })
}
