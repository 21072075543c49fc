package publish

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var orders = registry.NewServiceKey("", "", "orders")

// replica holds what one session publishes in one service. Its Manager does not run, so the test
// decides when an event is handled.
type replica struct {
	State
	t       *testing.T
	manager *Manager
	// committed is the cluster's set; applied is this node's, which may be behind.
	committed, applied []registry.Spec
	commands           int
}

func newReplica(t *testing.T) *replica {
	r, o := &replica{t: t}, DefaultOptions()
	o.State, o.Writer, o.Hold = r, r, time.Hour
	o.Lag = func() time.Duration { return 0 }
	r.manager = New(o)
	r.manager.Open("c1", "", "", "")
	return r
}

func (r *replica) Propose(_ context.Context, c command.Command) (command.Result, error) {
	r.commands++
	r.committed = c.(command.SessionPublish).Specs
	r.applied = r.committed
	return command.Result{}, nil
}

func (*replica) Applied() uint64 { return 1 }
func (*replica) LastTime() int64 { return 0 }

func (*replica) Returning(*registry.SessionInfo, registry.ServiceKey, []registry.Spec) []registry.Spec {
	return nil
}

func (r *replica) ReadIndex(context.Context) (uint64, error) { return 1, nil }

func (r *replica) WaitApplied(context.Context, uint64) error {
	r.applied = r.committed
	return nil
}

func (r *replica) Session(string) (*registry.Session, bool) {
	p := registry.Publication{Service: orders}
	for _, spec := range r.applied {
		p.Addresses = append(p.Addresses, spec.Address)
	}
	return &registry.Session{Services: []registry.Publication{p}}, len(r.applied) > 0
}

func (r *replica) Service(key registry.ServiceKey) *registry.Service {
	d := registry.NewDraft(key, 1)
	for _, spec := range r.applied {
		d.Put(&registry.Instance{Spec: spec, Session: "c1"})
	}
	return d.Service()
}

func specs(ports ...uint16) (all []registry.Spec) {
	for _, port := range ports {
		all = append(all, registry.Spec{Address: registry.Address{IP: "10.0.0.1", Port: port}, Weight: 1})
	}
	return all
}

// publish fails the test unless the cluster has exactly these ports afterwards.
func (r *replica) publish(ports ...uint16) {
	r.t.Helper()
	err := r.manager.Publish(r.t.Context(), "c1", Change{Service: orders, Specs: specs(ports...)})
	r.manager.reconcilers.Wait()
	if err != nil || !equal(r.committed, specs(ports...)) {
		r.t.Fatalf("publish of %v: error %v, and the cluster has %v", ports, err, r.committed)
	}
}

func (r *replica) handleLoss(port uint16) {
	r.manager.heard(event{kind: eventLost, id: "c1", key: specs(port)[0].In(orders)})
}

func TestLoss_KeepsTheRestOfTheSet(t *testing.T) {
	r := newReplica(t)
	r.publish(1, 2)
	r.committed, r.applied = specs(2), specs(2)
	r.handleLoss(1)
	if r.publish(2); r.commands != 1 {
		t.Errorf("%d commands, want none for the rest of the set", r.commands)
	}
	r.publish(1, 2)
}

// The node forgot the new registration, and answered the client's deregistration without a write.
func TestLoss_HandledLateKeepsWhatWasPublishedAgain(t *testing.T) {
	r := newReplica(t)
	r.publish(1)
	r.committed, r.applied = nil, nil
	r.publish(1)
	r.handleLoss(1)
	r.publish()
}

// A follower that had not applied an operator's deregistration took the next registration for a repeat.
func TestRepeat_OnALaggingNodeIsNotLost(t *testing.T) {
	r := newReplica(t)
	r.publish(1)
	r.committed = nil
	r.publish(1)
}

// restoring is a replica whose state is replaced between the entry of a command and its result.
type restoring struct{ *replica }

func (r restoring) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	result, err := r.replica.Propose(ctx, c)
	r.committed, r.applied = nil, nil
	r.manager.SessionsReset()
	r.handleEvents()
	return result, err
}

func (r *replica) handleEvents() {
	for _, e := range r.manager.events {
		r.manager.heard(e)
	}
	r.manager.events = nil
}

func TestReset_WhileACommandIsOnItsWayEndsTheConnection(t *testing.T) {
	r := newReplica(t)
	var closed []string
	r.manager.opts.Writer, r.manager.opts.Closed = restoring{r}, func(id string) { closed = append(closed, id) }
	err := r.manager.Publish(t.Context(), "c1", Change{Service: orders, Specs: specs(1)})
	r.manager.reconcilers.Wait()
	r.handleEvents()
	if err != nil || len(closed) != 1 {
		t.Errorf("the client was told %v, its instance is gone, and the connections %v were ended", err, closed)
	}
}

// leaving is a Writer during whose first command the caller leaves.
type leaving struct {
	*replica
	leave func()
	again chan struct{}
}

func (l *leaving) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	if leave := l.leave; leave != nil {
		l.leave = nil
		leave()
		<-ctx.Done()
		return command.Result{}, registry.ErrTimeout
	}
	defer close(l.again)
	return l.replica.Propose(ctx, c)
}

func TestPublish_ReturnsWhenItsCallerLeavesAndTheWishStands(t *testing.T) {
	r := newReplica(t)
	ctx, cancel := context.WithCancel(t.Context())
	writer := &leaving{replica: r, leave: cancel, again: make(chan struct{})}
	r.manager.opts.Writer, r.manager.opts.Hold, r.manager.opts.CommandTimeout = writer, time.Hour, time.Hour
	if err := r.manager.Publish(ctx, "c1", Change{Service: orders, Specs: specs(1)}); !errors.Is(err, registry.ErrTimeout) {
		t.Errorf("got %v, want a timeout", err)
	}
	<-writer.again
}
