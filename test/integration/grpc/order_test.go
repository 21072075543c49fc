package grpc

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	publishing "github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// stuckCommand is a command on its way to the leader, and the context of its sender.
type stuckCommand struct {
	command.Command
	ctx context.Context
}

// stalledLink keeps its first command until the sender gives up, as a partition does.
type stalledLink struct {
	publishing.Writer
	first chan struct{}
	stuck chan stuckCommand
}

func (l *stalledLink) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	select {
	case <-l.first:
		l.stuck <- stuckCommand{c, ctx}
		<-ctx.Done()
		return command.Result{}, registry.ErrUncertain
	default:
		return l.Writer.Propose(ctx, c)
	}
}

var stalledKey = registry.NewServiceKey("", "", "orders")

// withEvents makes an FSM a publishing.State.
type withEvents struct{ *fsm.FSM }

func (s withEvents) Events(q timeline.Query) []*timeline.Event { return s.Inspector().Events(q) }

// stalledRegistration has the connection c1 register an instance over a stalled link.
func stalledRegistration(t *testing.T, timeout time.Duration) (*cluster.Member, *publishing.Manager, stuckCommand) {
	c := cluster.Start(t, 1, nil)
	m := c.Members()[0]
	link := &stalledLink{Writer: m.Node.Raft(), first: make(chan struct{}, 1), stuck: make(chan stuckCommand, 1)}
	link.first <- struct{}{}
	o := publishing.DefaultOptions()
	o.State, o.Writer, o.Node, o.Epoch = withEvents{m.Node.State()}, link, "elsewhere", 1
	o.IndexAt, o.Lag = m.Node.Raft().IndexAt, m.Node.Raft().Lag
	o.CommandTimeout, o.Hold = timeout, time.Minute
	sessions := publishing.New(o)
	done := make(chan error)
	go func() { done <- sessions.Run(t.Context()) }()
	t.Cleanup(func() { <-done })
	sessions.Open("c1", "127.0.0.1", "", "")

	gaveUp, cancel := context.WithCancel(t.Context())
	cancel()
	spec := registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "127.0.0.2", Port: 80}, Ephemeral: true}
	if err := sessions.Publish(gaveUp, "c1", publishing.Change{Service: stalledKey, Specs: []registry.Spec{spec}}); !errors.Is(err, registry.ErrTimeout) {
		t.Fatal(err)
	}
	return m, sessions, <-link.stuck
}

func TestSessions_ARegistrationThatTimedOutCannotFollowItsDeregistration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m, sessions, stuck := stalledRegistration(t, time.Second)
		if err := sessions.Publish(t.Context(), "c1", publishing.Change{Service: stalledKey}); err != nil {
			t.Fatal(err)
		}
		late := stuck.Command.(command.SessionPublish)
		late.Deadline = 0 // as from a node whose clock is far ahead
		if _, err := m.Node.Raft().Propose(t.Context(), late); err != nil || len(shown(m, "orders")) > 0 {
			t.Errorf("%v is listed after its deregistration (%v)", shown(m, "orders"), err)
		}
	})
}

// The client of a node that is cut off moves on, and may deregister through another node.
func TestSessions_ARegistrationIsNotSentOnceItsConnectionHasEnded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, sessions, stuck := stalledRegistration(t, 10*time.Second)
		sessions.Close("c1", true)
		if err := stuck.ctx.Err(); !errors.Is(err, context.Canceled) {
			t.Errorf("the command still waits for a leader: %v", err)
		}
	})
}

func TestSessions_ARegistrationThatArrivesAfterItsTimeoutIsRefused(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const timeout = 200 * time.Millisecond
		m, sessions, stuck := stalledRegistration(t, timeout)
		sessions.Close("c1", true)
		<-time.After(2 * timeout)
		if _, err := m.Node.Raft().Propose(t.Context(), stuck.Command); !errors.Is(err, registry.ErrTimeout) || len(shown(m, "orders")) > 0 {
			t.Errorf("%v is listed (%v)", shown(m, "orders"), err)
		}
	})
}
