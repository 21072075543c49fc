package proposer

import (
	"context"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Watch wraps the state machine that Raft applies entries to. The router learns from it what
// became of a registration or deregistration whose leader did not answer.
func (r *Router) Watch(fsm raft.BatchingFSM) raft.BatchingFSM { return watchedFSM{fsm, r.attempts} }

// repeats tells whether a command is forwarded as a command.Attempt.
func repeats(cmd command.Command) bool {
	switch command.Open(cmd).Command.(type) {
	case command.Register, command.Deregister, command.SessionPublish, command.PublishBatch:
		return true
	}
	return false
}

// attempt forwards a copy of the command that can take effect only in term. The fault is registry.ErrNotLeader
// only if that copy has not taken effect and never will.
func (r *Router) attempt(ctx context.Context, term uint64, p *Pending) peermsg.Outcome {
	id := r.attempts.begin()
	defer r.attempts.end(id)
	sent := *p
	if p.repeatIn == 0 {
		sent.Encoded = codec.PackAttempt(id, term, p.Encoded)
	} else {
		term = p.repeatIn
		sent.Encoded = codec.PackAttempt(id|repeatBit, term, p.Encoded)
	}
	o := r.forwarder.Forward(ctx, &sent)
	if is(o.Err, registry.CodeUncertain) {
		o = r.resolve(ctx, id, term, p.Deadline, o)
		if is(o.Err, registry.CodeNotLeader) && undoes(p.Cmd) != 0 {
			// Only the leader that came next knows all that has overtaken the lost copy.
			next := r.attempts.termAfter(term)
			if next == 0 || p.repeatIn != 0 {
				return peermsg.Outcome{Err: errOvertaken}
			}
			p.repeatIn = next
		}
	}
	if is(o.Result.Err, registry.CodeNotLeader) { // it reached the leader of another term
		return peermsg.Outcome{Err: registry.ErrNotLeader}
	}
	return o
}

// resolve looks in this node's log for the outcome of an attempt. That stays unknown if no leader commits in time, or
// if the attempt's leader still leads and may yet receive it.
func (r *Router) resolve(ctx context.Context, id, term uint64, deadline time.Time, unknown peermsg.Outcome) peermsg.Outcome {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	r.catchUp(ctx, deadline)
	switch result, lost := r.attempts.fate(ctx, id, term); {
	case result.Index != 0:
		r.m.resolved.WithLabelValues("applied").Inc()
		return peermsg.Outcome{Result: result}
	case lost && ctx.Err() == nil:
		r.m.resolved.WithLabelValues("repeated").Inc()
		return peermsg.Outcome{Err: registry.ErrNotLeader}
	}
	return unknown
}

// catchUp tries to commit an entry at whichever leader there is, and to apply it here. Unlike a read index, a write also
// makes the entries before it visible on the other members.
func (r *Router) catchUp(ctx context.Context, deadline time.Time) {
	p := Pending{Cmd: command.NoOp{}, Deadline: deadline}
	p.Encoded, _ = codec.EncodeCommand(p.Cmd) // it has no fields
	for ctx.Err() == nil {
		v := r.opts.Observer.Load()
		o := r.route(ctx, &p)
		if o.Err == nil {
			_ = r.awaitApplied(ctx, o.Result.Index, deadline) // fate goes by what was applied
		}
		if !is(o.Err, registry.CodeUncertain) {
			return
		}
		r.opts.Observer.Pause(ctx, v)
	}
}

func is(e *registry.Error, code registry.Code) bool { return e != nil && e.Code == code }

// openAttempt lets the leader judge a forwarded attempt by its command. The log gets the whole attempt.
func (p *Pending) openAttempt() {
	if a, wrapped := p.Cmd.(command.Attempt); wrapped {
		p.Cmd, p.attemptID, p.attemptTerm = a.Command, a.ID, a.Term
		if a.ID&repeatBit != 0 {
			p.repeatIn = a.Term
		}
	}
}
