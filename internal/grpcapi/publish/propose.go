package publish

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// propose commits the parts, in turn with the node's other connections, and gives each its outcome.
// They are all registrations or all withdrawals.
func (s *session) propose(call context.Context, parts []part, timeout time.Duration) {
	// A registration must not outlive its connection: it would replace what the client does next,
	// through another node. A withdrawal may.
	registers := len(parts[0].change.Specs) > 0
	lifetime, deadline := context.Background(), int64(0)
	if registers {
		lifetime, deadline = s.ctx, s.m.deadline()
	}
	ctx, cancel := context.WithTimeout(lifetime, timeout)
	defer cancel()
	if registers {
		defer context.AfterFunc(call, cancel)()
	}
	if err := s.enterGate(ctx); err != nil {
		failAll(parts, err)
		return
	}
	defer func() { <-s.m.gate }()
	s.commit(ctx, s.withoutRepeats(ctx, parts), deadline)
	s.commitWithExactIndex(ctx, parts, deadline)
}

func failAll(parts []part, err error) {
	for i := range parts {
		parts[i].err = err
	}
}

// withoutRepeats moves the parts that need a command to the front, in their order, and returns them.
// This node may lag behind a deregistration, so only a linearizable read can spare a command.
func (s *session) withoutRepeats(ctx context.Context, parts []part) []part {
	if !slices.ContainsFunc(parts, func(p part) bool { return s.redundant(&p) }) || !s.m.catchUp(ctx) {
		return parts
	}
	needed := 0
	for i := range parts {
		if s.redundant(&parts[i]) {
			s.m.metrics.unchanged.Inc()
			continue
		}
		parts[needed], parts[i] = parts[i], parts[needed]
		needed++
	}
	return parts[:needed]
}

// commit proposes one command for the parts, and gives each its outcome.
func (s *session) commit(ctx context.Context, parts []part, deadline int64) {
	if len(parts) == 0 || ctx.Err() != nil {
		failAll(parts, registry.ErrTimeout)
		return
	}
	result, err := s.m.opts.Writer.Propose(ctx, s.command(parts, deadline))
	if half := len(parts) / 2; half > 0 && len(result.Refusals) == 0 && Permanent(err) {
		// The batch has no encoding. That is the fault of one set, or of their size together.
		s.commit(ctx, parts[:half], deadline)
		s.commit(ctx, parts[half:], deadline)
		return
	}
	s.m.metrics.commands.Add(float64(len(parts)))
	failAll(parts, err)
	if len(result.Refusals) == len(parts) {
		for i, refusal := range result.Refusals {
			if refusal != nil {
				parts[i].err = refusal
			}
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.ContainsFunc(parts, func(p part) bool { return p.err == nil }) {
		s.unsure = false
	} else if unknown(err) {
		s.unsure = true
	}
}

// command numbers the parts. One alone goes as a plain publish.
func (s *session) command(parts []part, deadline int64) command.Command {
	if len(parts) == 1 {
		return s.numbered(&parts[0], deadline)
	}
	batch := command.PublishBatch{Publishes: make([]command.SessionPublish, len(parts))}
	for i := range parts {
		batch.Publishes[i] = s.numbered(&parts[i], deadline)
	}
	return batch
}

func (s *session) numbered(p *part, deadline int64) command.SessionPublish {
	c := &p.change
	var call command.Call
	if p.withdrawal != nil {
		call = p.withdrawal.call
	}
	s.sequence++
	return command.SessionPublish{
		Session: s.info, Sequence: s.sequence, Deadline: deadline, Call: call,
		Service: c.Service, Specs: slices.Clone(c.Specs), Withdrawn: c.Withdrawn, Batch: c.Batch,
	}
}

// enterGate takes one of the node's slots for commands in flight.
func (s *session) enterGate(ctx context.Context) error {
	select {
	case s.m.gate <- struct{}{}:
		return nil
	default:
	}
	select {
	case s.m.gate <- struct{}{}:
		return nil
	case <-s.ctx.Done():
		return registry.ErrSessionClosed
	case <-ctx.Done():
		return registry.ErrTimeout
	}
}

// redundant tells whether a part repeats a set that this node's state still shows.
func (s *session) redundant(p *part) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return p.w.repeat && p.w.version == p.version && !s.unsure && s.shows(p.w)
}

// catchUp waits until this node has applied every acknowledged write; false when that failed.
func (m *Manager) catchUp(ctx context.Context) bool {
	index, err := m.opts.Writer.ReadIndex(ctx)
	return err == nil && m.opts.State.WaitApplied(ctx, index) == nil
}
