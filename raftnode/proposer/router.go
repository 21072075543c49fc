package proposer

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
)

// State is the state machine as far as writes wait for it.
type State interface {
	// Applied is the index of the last entry applied; WaitApplied waits until it has
	// reached an index, at most as long as ctx.
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
}

// RouterOptions make a Router. All but BeforeWrite, Gate and Tracer are needed.
type RouterOptions struct {
	State    State
	Observer *leaderview.Observer
	// Leads is the term that this node believes to lead, 0 without one. Verify asks a majority to confirm that.
	// Confirmed tells whether the term of the node that forwarded, if any, is confirmation enough.
	Leads     func() uint64
	Verify    func(ctx context.Context) error
	Confirmed func(sender *peerpb.TermResponse) bool
	// Full tells whether clients' writes are refused for want of disk space, except the Gate's Upkeep.
	Full func() bool
	// Visible waits until all members in contact have applied an index of Raft's log, or for a moment.
	Visible func(ctx context.Context, index uint64)
	// VisibleConfig is the longer wait that follows for a write of configurations.
	VisibleConfig func(ctx context.Context, index uint64)
	// IndexOffset is what restores have added to Raft's indexes in State.
	IndexOffset func() uint64
	// BeforeWrite runs in a term of this node before clients' commands are proposed.
	BeforeWrite func(ctx context.Context, term uint64) error
	// Unchanged answers a registration that would change nothing; see ProposeHere.
	Unchanged func(command.Register) (command.Result, bool)
	// Gate refuses clients' commands that would grow the state beyond a limit.
	Gate *admission.Gate
	// WriteTimeout bounds a write whose context has no earlier deadline.
	WriteTimeout time.Duration
	Metrics      *Metrics
	Tracer       *tracing.Tracer
}

// Router brings a command into the log from any node, through the Proposer of this one or
// by its Forwarder. Its methods are safe for concurrent use.
type Router struct {
	opts       RouterOptions
	m          *Metrics
	proposer   *Proposer
	forwarder  *Forwarder
	attempts   *attempts
	overtaking overtaking
}

// NewRouter makes a router over a node's proposer and forwarder.
func NewRouter(p *Proposer, f *Forwarder, opts RouterOptions) *Router {
	return &Router{opts: opts, m: opts.Metrics, proposer: p, forwarder: f, attempts: newAttempts(), overtaking: overtaking{window: opts.WriteTimeout}}
}

// Propose takes a command into the log from any node and returns once it is applied on
// this one. Without an earlier deadline in ctx it lasts at most RouterOptions.WriteTimeout.
//
// A refusal by Apply is returned both in the result and as the error. Other errors:
// registry.ErrNoLeader and registry.ErrTimeout (nothing was proposed before the
// deadline), registry.ErrOverloaded, registry.ErrDiskFull, registry.ErrShuttingDown,
// and registry.ErrUncertain when the command may or may not take effect; such a command
// is never proposed again by this node.
func (r *Router) Propose(ctx context.Context, cmd command.Command) (command.Result, error) {
	encoded, err := codec.EncodeCommand(cmd)
	if err != nil {
		return command.Result{}, err
	}
	if ctx.Err() != nil { // once it is queued, a sender may be quicker than the withdrawal
		return command.Result{}, registry.ErrTimeout.Because("the caller left before the command was proposed")
	}
	p := Pending{Cmd: cmd, Encoded: encoded, Deadline: r.deadline(ctx), Trace: tracing.Parent(ctx)}
	outcome := r.route(ctx, &p)
	if outcome.Err == nil {
		if fault := r.awaitApplied(ctx, outcome.Result.Index, p.Deadline); fault != nil {
			outcome = peermsg.Outcome{Err: fault}
		}
	}
	if outcome.Err != nil && outcome.Err.Code == registry.CodeUncertain {
		r.m.unknown.Inc()
	}
	return resultOf(outcome)
}

// deadline is that of a write which begins now. It travels with the command: a context for it is made
// only where a write has to wait for something other than its batch.
func (r *Router) deadline(ctx context.Context) time.Time {
	latest := time.Now().Add(r.opts.WriteTimeout)
	if deadline, set := ctx.Deadline(); set && deadline.Before(latest) {
		return deadline
	}
	return latest
}

func resultOf(o peermsg.Outcome) (command.Result, error) {
	switch {
	case o.Err != nil:
		return command.Result{Refusals: o.Result.Refusals}, o.Err
	case o.Result.Err != nil:
		return o.Result, o.Result.Err
	}
	return o.Result, nil
}

// route brings the command to the leader, wherever it is. A definite refusal by a node
// that does not lead is tried again while there is time, as is a lost attempt: neither can take effect.
func (r *Router) route(ctx context.Context, p *Pending) peermsg.Outcome {
	for {
		v := r.opts.Observer.Load()
		if v.ID != "" {
			if o := r.try(ctx, v, p); o.Err == nil || o.Err.Code != registry.CodeNotLeader {
				return o
			}
		}
		if fault := r.awaitLeader(ctx, v, p.Deadline); fault != nil {
			return peermsg.Outcome{Err: fault}
		}
	}
}

// try hands the command to the leader of a view.
func (r *Router) try(ctx context.Context, v *leaderview.View, p *Pending) peermsg.Outcome {
	if !v.Self {
		if repeats(p.Cmd) {
			return r.attempt(ctx, v.Term, p)
		}
		return r.forwarder.Forward(ctx, p)
	}
	outcomes, err := r.ProposeHere(ctx, []Pending{*p}, nil)
	if err != nil {
		return peermsg.Outcome{Err: AsError(err)}
	}
	return outcomes[0]
}

// awaitLeader waits until it is worth trying again after v named no leader, or one that refused.
func (r *Router) awaitLeader(ctx context.Context, v *leaderview.View, deadline time.Time) *registry.Error {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if v.ID == "" {
		return r.opts.Observer.Await(ctx, v)
	}
	if !r.opts.Observer.Pause(ctx, v) {
		return registry.ErrNoLeader
	}
	return nil
}

// awaitApplied waits until this node has applied an index.
func (r *Router) awaitApplied(ctx context.Context, index uint64, deadline time.Time) *registry.Error {
	if r.opts.State.Applied() >= index {
		return nil
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err := r.opts.State.WaitApplied(ctx, index); err != nil {
		return registry.ErrUncertain.Because("committed, but not applied on this node before the deadline")
	}
	return nil
}

// ProposeAsLeader takes a command of a leader's own work into the log: only while this
// node leads in that term, else registry.ErrNotLeader. Such commands wait behind those
// of clients, and get at least one entry in eight. Errors are those of Propose.
func (r *Router) ProposeAsLeader(ctx context.Context, term uint64, cmd command.Command) (command.Result, error) {
	encoded, err := codec.EncodeCommand(cmd)
	if err != nil {
		return command.Result{}, err
	}
	if r.proposer.Term() != term {
		return command.Result{}, registry.ErrNotLeader
	}
	return resultOf(r.proposer.queue.submitOne(ctx, Background, Pending{Encoded: encoded, Deadline: r.deadline(ctx)}))
}
