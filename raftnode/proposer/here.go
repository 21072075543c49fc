package proposer

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/observe/tracing"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Pending is a client's command on the leader, from this node or another.
type Pending struct {
	Cmd      command.Command
	Encoded  []byte
	Deadline time.Time
	Trace    string // the traceparent of a sampled command

	ticket admission.Ticket // from its admission until it is queued
	// attemptID and attemptTerm are those of the command.Attempt around Cmd in Encoded, or 0.
	attemptID, attemptTerm uint64
	// repeatIn is the only term that may take a repeat which could undo other writes, and 0 for any other command.
	repeatIn uint64
}

func (p Pending) writesConfigs() bool {
	return p.Cmd != nil && (p.Cmd.CommandKind() == command.KindConfigWrite || p.Cmd.CommandKind() == command.KindConfigDraft)
}

// amend puts what the gate has decided into the command.
func (p *Pending) amend() {
	if cmd, amended := p.ticket.Amended(); amended {
		if encoded, err := codec.EncodeCommand(cmd); err == nil { // every valid write fits; Apply refuses the others
			if p.attemptID != 0 {
				encoded = codec.PackAttempt(p.attemptID|amendedBit, p.attemptTerm, encoded)
			}
			p.Cmd, p.Encoded = cmd, encoded
		}
	}
}

// LastDeadline is when the time of all commands is spent. There must be at least one.
func LastDeadline(commands []Pending) time.Time {
	return slices.MaxFunc(commands, func(a, b Pending) int { return a.Deadline.Compare(b.Deadline) }).Deadline
}

// ProposeHere proposes commands on this node and waits for all of them. Registrations
// that change nothing are answered without the log, if no command for their key is on
// its way. What has a result is visible on all members in contact then. An error leaves the
// outcomes of all unknown, or says that none was proposed. sender is the term of the node that
// forwarded the commands, nil when there is none.
func (r *Router) ProposeHere(ctx context.Context, commands []Pending, sender *peerpb.TermResponse) ([]peermsg.Outcome, error) {
	began := r.opts.Tracer.Now()
	for i := range commands {
		commands[i].openAttempt()
	}
	outcomes, err := r.propose(ctx, commands, sender)
	applied := r.opts.Tracer.Now()
	last := uint64(0)
	for i := range outcomes {
		last = max(last, outcomes[i].LogIndex())
	}
	r.opts.Visible(ctx, last)
	if slices.ContainsFunc(commands, Pending.writesConfigs) {
		r.opts.VisibleConfig(ctx, last)
	}
	if r.opts.Tracer != nil {
		r.trace(tracing.Commit{Began: began, Applied: applied, Visible: time.Now()}, commands, outcomes, err)
	}
	return outcomes, err
}

// trace records the leader's spans of the sampled commands.
func (r *Router) trace(c tracing.Commit, commands []Pending, outcomes []peermsg.Outcome, err error) {
	for i := range commands {
		if err != nil {
			c.Fault = AsError(err)
		} else {
			c.Index, c.Fault = outcomes[i].Result.Index, outcomes[i].Err
		}
		r.opts.Tracer.Commit(commands[i].Trace, c)
	}
}

func (r *Router) propose(ctx context.Context, commands []Pending, sender *peerpb.TermResponse) ([]peermsg.Outcome, error) {
	outcomes := make([]peermsg.Outcome, len(commands))
	if r.opts.BeforeWrite != nil && !r.prepared(ctx) {
		for i := range outcomes {
			outcomes[i].Err = registry.ErrNotLeader
		}
		return outcomes, nil
	}
	term := r.proposer.Term()
	if held := r.overtaking.screen(term, commands, outcomes); held != nil {
		defer r.overtaking.release(term, held)
	}
	unchanged, refused := r.answerUnchanged(ctx, commands, sender, outcomes), r.admit(commands, outcomes)
	if refused > 0 {
		r.confirmRefusals(ctx, commands, sender, outcomes)
	}
	var err error
	switch unchanged + refused {
	case len(commands):
	case 0:
		err = r.proposer.queue.submit(ctx, Client, commands, outcomes)
	default:
		err = r.proposeRest(ctx, commands, outcomes)
	}
	for i := range outcomes {
		// The commit of the rest of a batch confirms the leadership under which some of it was refused.
		if result := &outcomes[i].Result; result.Index != 0 && result.Err == nil {
			result.Refusals = commands[i].ticket.Refusals(result.Refusals)
		}
	}
	return outcomes, err
}

// prepared runs BeforeWrite, and reports whether the commands may follow.
func (r *Router) prepared(ctx context.Context) bool {
	term := r.proposer.Term()
	return term != 0 && r.opts.BeforeWrite(ctx, term) == nil
}

// admit gives each command without an outcome a ticket or a refusal, and counts the refusals. The state
// of a node that does not lead may be old, so it leaves the decision to the leader.
func (r *Router) admit(commands []Pending, outcomes []peermsg.Outcome) (refused int) {
	full := r.opts.Full()
	for i := range commands {
		if outcomes[i].Result.Index != 0 {
			continue
		}
		if outcomes[i].Err != nil {
			refused++
			continue
		}
		if commands[i].ticket, outcomes[i].Err = r.ticketFor(commands[i].Cmd, full); outcomes[i].Err == nil {
			commands[i].amend()
			continue
		}
		outcomes[i].Result.Refusals = commands[i].ticket.Refusals(nil)
		if refused++; r.proposer.Term() == 0 {
			outcomes[i] = peermsg.Outcome{Err: registry.ErrNotLeader}
		}
	}
	return refused
}

func (r *Router) ticketFor(c command.Command, full bool) (admission.Ticket, *registry.Error) {
	if batch, is := c.(command.PublishBatch); is {
		return r.opts.Gate.AdmitBatch(batch, full)
	}
	if full && !r.opts.Gate.Upkeep(c) {
		return admission.Ticket{}, registry.ErrDiskFull
	}
	return r.opts.Gate.Admit(c)
}

// confirmRefusals lets the final refusals stand only if a majority still follows this leader. It may
// have been replaced, and its successor may have room; the commands then look for that leader.
func (r *Router) confirmRefusals(ctx context.Context, commands []Pending, sender *peerpb.TermResponse, outcomes []peermsg.Outcome) {
	final := func(o peermsg.Outcome) bool { return o.Err != nil && o.Err.Code == registry.ErrTooManyInstances.Code }
	if !slices.ContainsFunc(outcomes, final) || r.leads(ctx, commands, sender) {
		return
	}
	for i := range outcomes {
		if final(outcomes[i]) {
			outcomes[i] = peermsg.Outcome{Err: registry.ErrNotLeader}
		}
	}
}

// proposeRest proposes the commands that have no outcome yet.
func (r *Router) proposeRest(ctx context.Context, commands []Pending, outcomes []peermsg.Outcome) error {
	var rest []Pending
	var positions []int
	for i := range commands {
		if outcomes[i].Result.Index == 0 && outcomes[i].Err == nil {
			rest, positions = append(rest, commands[i]), append(positions, i)
		}
	}
	proposed := make([]peermsg.Outcome, len(rest))
	err := r.proposer.queue.submit(ctx, Client, rest, proposed)
	for i, position := range positions {
		outcomes[position] = proposed[i]
	}
	return err
}

// answerUnchanged fills in the outcomes of registrations that change nothing, and
// counts them. It asks twice: at first to see whether a leadership check is worth it,
// then for good once leadership is checked. A refusal is final: asking renews the lease, so one
// that other nodes note as silent is refused only once.
func (r *Router) answerUnchanged(ctx context.Context, commands []Pending, sender *peerpb.TermResponse, outcomes []peermsg.Outcome) int {
	if r.opts.Leads() == 0 {
		return 0
	}
	first := slices.IndexFunc(commands, func(p Pending) bool {
		_, same := r.unchanged(p.Cmd)
		return same
	})
	if first < 0 || !r.leads(ctx, commands, sender) {
		return 0
	}
	count, offset := 0, r.opts.IndexOffset()
	logged := make(map[registry.InstanceKey]bool) // by earlier commands of the batch, which are not Busy yet
	for i := range commands {
		key, _ := command.KeyOf(commands[i].Cmd)
		if i >= first && !logged[key] && outcomes[i].Err == nil {
			if result, same := r.unchanged(commands[i].Cmd); same && result.Index != 0 {
				outcomes[i].Result, outcomes[i].Offset = result, offset
				count++
				continue
			}
		}
		logged[key] = true
	}
	r.m.unchanged.Add(float64(count))
	return count
}

// leads checks leadership in the time that the commands have.
func (r *Router) leads(ctx context.Context, commands []Pending, sender *peerpb.TermResponse) bool {
	if r.opts.Confirmed(sender) {
		return true
	}
	ctx, cancel := context.WithDeadline(ctx, LastDeadline(commands))
	defer cancel()
	return r.opts.Verify(ctx) == nil
}

func (r *Router) unchanged(cmd command.Command) (command.Result, bool) {
	opened := command.Open(cmd)
	register, is := opened.Command.(command.Register)
	if !is || opened.IfRevision != nil { // only Apply checks a condition
		return command.Result{}, false
	}
	if key, _ := command.KeyOf(register); r.proposer.queue.Busy(key) {
		return command.Result{}, false
	}
	return r.opts.Unchanged(register)
}
