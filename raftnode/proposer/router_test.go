package proposer

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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
				Confirmed: func(*peerpb.TermResponse) bool { return false },
				Verify:    func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
				Unchanged: func(command.Register) (command.Result, bool) { return command.Result{Index: 1}, unchanged },
			})
			r.proposer.Open(1)
			deadline := time.Now().Add(time.Second)
			_, err := r.ProposeHere(t.Context(), []Pending{{Cmd: instance(1), Deadline: deadline}}, nil)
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

func TestProposeHere_MixedBatchKeepsItsOrder(t *testing.T) {
	const applied = 100
	synctest.Test(t, func(t *testing.T) {
		r := NewRouter(New(Options{Metrics: NewMetrics(nil)}), nil, RouterOptions{
			Leads: func() uint64 { return 1 }, Full: func() bool { return false }, Visible: func(context.Context, uint64) {},
			Confirmed: func(*peerpb.TermResponse) bool { return true }, Metrics: NewMetrics(nil),
			IndexOffset: func() uint64 { return 0 },
			Unchanged: func(c command.Register) (command.Result, bool) {
				return command.Result{Index: applied}, c.Spec.Port%2 == 1
			},
		})
		r.proposer.Open(1)
		go r.proposer.queue.Run(t.Context(), func(items []*Item) func() {
			port := func(i int) peermsg.Outcome {
				return peermsg.Outcome{Result: command.Result{Index: uint64(items[i].Key.Port)}}
			}
			return func() { r.proposer.queue.Finish(items, port) }
		})
		outcomes, err := r.ProposeHere(t.Context(), []Pending{{Cmd: instance(1)}, {Cmd: instance(2)}, {Cmd: instance(3)}, {Cmd: instance(4)}}, nil)
		for i, want := range []uint64{applied, 2, applied, 4} {
			if err != nil || outcomes[i].Result.Index != want {
				t.Fatalf("outcomes %+v, error %v", outcomes, err)
			}
		}
	})
}

// withoutLog tells which commands of one batch a confirmed leader answers without the log.
func withoutLog(t *testing.T, unchanged func(command.Register) bool, batch ...command.Command) (answered []bool) {
	r := NewRouter(New(Options{Metrics: NewMetrics(nil)}), nil, RouterOptions{
		Leads: func() uint64 { return 1 }, Confirmed: func(*peerpb.TermResponse) bool { return true }, Metrics: NewMetrics(nil),
		IndexOffset: func() uint64 { return 0 },
		Unchanged:   func(c command.Register) (command.Result, bool) { return command.Result{Index: 1}, unchanged(c) },
	})
	commands, outcomes := make([]Pending, len(batch)), make([]peermsg.Outcome, len(batch))
	for i, cmd := range batch {
		commands[i].Cmd = cmd
	}
	r.answerUnchanged(t.Context(), commands, nil, outcomes)
	for _, o := range outcomes {
		answered = append(answered, o.Result.Index != 0)
	}
	return answered
}

// The first question takes the mark off a lease that other nodes note as silent. Without an entry,
// the next leader might not learn that it was renewed.
func TestProposeHere_ListedLeaseGoesThroughTheLog(t *testing.T) {
	listed := map[uint16]bool{1: true, 3: true}
	renew := func(c command.Register) bool {
		defer delete(listed, c.Spec.Port)
		return !listed[c.Spec.Port]
	}
	got := withoutLog(t, renew, instance(1), instance(2), instance(3))
	if want := []bool{false, true, false}; !slices.Equal(got, want) {
		t.Errorf("answered without the log: %v, want %v", got, want)
	}
}

func TestProposeHere_RegistrationDoesNotOvertakeItsKeyInABatch(t *testing.T) {
	key, _ := command.KeyOf(instance(1))
	got := withoutLog(t, func(command.Register) bool { return true }, instance(1), command.Deregister{Key: key}, instance(1), instance(2))
	if want := []bool{true, false, false, true}; !slices.Equal(got, want) {
		t.Errorf("answered without the log: %v, want %v", got, want)
	}
}
