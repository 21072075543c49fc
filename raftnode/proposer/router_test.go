package proposer

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// TestPropose_UnchangedWaitsForItsKey asks while a command of the key is on its way:
// the state that will be is not known then.
func TestPropose_UnchangedWaitsForItsKey(t *testing.T) {
	r := &Router{proposer: New(Options{Metrics: NewMetrics(nil)})}
	r.opts.Unchanged = func(command.Register) (command.Result, bool) { return command.Result{Index: 1}, true }
	r.proposer.Open(1)
	g := NewGroup(1)
	g.Items[0].Key, g.Items[0].HasKey = command.KeyOf(instance(1))
	r.proposer.queue.Put(g, Client)
	if _, same := r.unchanged(instance(1)); same {
		t.Error("answered beside a command of the same key")
	}
	if _, same := r.unchanged(instance(2)); !same {
		t.Error("another key is held up")
	}
	r.proposer.Close()
	if _, same := r.unchanged(instance(1)); !same {
		t.Error("held up by a command that was refused")
	}
}

func instance(i int) command.Register {
	return command.Register{
		Service: registry.NewServiceKey("public", "", "svc"),
		Spec:    registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: uint16(i)}, Weight: 1},
	}
}

func TestProposeHere_EndsAtTheDeadlineOfItsCommands(t *testing.T) {
	for name, unchanged := range map[string]bool{"in the queue": false, "in the leadership check": true} {
		synctest.Test(t, func(t *testing.T) {
			r := NewRouter(New(Options{Metrics: NewMetrics(nil)}), nil, RouterOptions{
				Leads: func() uint64 { return 1 }, Full: func() bool { return false }, Visible: func(context.Context, uint64) {},
				Verify:    func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
				Unchanged: func(command.Register) (command.Result, bool) { return command.Result{Index: 1}, unchanged },
			})
			r.proposer.Open(1)
			deadline := time.Now().Add(time.Second)
			_, err := r.ProposeHere(t.Context(), []Pending{{Cmd: instance(1), Deadline: deadline}})
			if !errors.Is(err, registry.ErrTimeout) || !time.Now().Equal(deadline) {
				t.Errorf("%s: %v, %v after the deadline", name, err, time.Since(deadline))
			}
			if r.proposer.queue.take(time.Now()) != nil {
				t.Errorf("%s: proposed after its caller was refused", name)
			}
		})
	}
}

func TestPropose_NothingIsQueuedForACallerThatLeft(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	withoutQueues := new(Router)
	if _, err := withoutQueues.Propose(ctx, instance(1)); !errors.Is(err, registry.ErrTimeout) {
		t.Errorf("error %v", err)
	}
}
