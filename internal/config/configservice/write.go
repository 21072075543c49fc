package configservice

import (
	"context"
	"errors"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// largeWrite is the size from which a write takes the lane of the large ones, so that small ones
	// pass a burst of them.
	largeWrite = 32 << 10
	// The bytes that each lane has in flight. The registry's writes share the log and the leader's queue,
	// and never wait behind more than this from each node.
	smallLaneBytes, largeLaneBytes = 512 << 10, 1 << 20
	// leastWrite is what a write counts at least.
	leastWrite = 1 << 10
	// laneWait bounds the wait for room in a lane.
	laneWait = 10 * time.Second
)

// Proposer commits commands. Each protocol passes its own, which writes the audit log.
type Proposer interface {
	Propose(ctx context.Context, c command.Command) (command.Result, error)
}

// write is Writer.Write for a write that is permitted.
func (s *Service) write(ctx context.Context, via Proposer, w config.Write) (none command.Result, _ error) {
	if err := w.Validate(); err != nil {
		return none, err
	}
	if _, err := s.applied(); err != nil {
		return none, err
	}
	if err := s.holdAtStart(ctx); err != nil {
		return none, err
	}
	w.Author = w.Author.Clean()
	return s.inLane(ctx, via, w, w.Size())
}

// inLane commits a command that carries some bytes of configurations.
func (s *Service) inLane(ctx context.Context, via Proposer, c command.Command, size int) (none command.Result, _ error) {
	way := s.small
	if size >= largeWrite {
		way = s.large
	}
	room := min(max(int64(size), leastWrite), way.bytes)
	if err := way.enter(ctx, room); err != nil {
		return none, err
	}
	defer way.Release(room)
	return via.Propose(ctx, c)
}

// lane bounds the bytes of writes in flight. A write that is larger has it alone.
type lane struct {
	*semaphore.Weighted
	bytes int64
}

func newLane(bytes int64) lane { return lane{semaphore.NewWeighted(bytes), bytes} }

func (l lane) enter(ctx context.Context, room int64) error {
	if l.TryAcquire(room) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, laneWait)
	defer cancel()
	if l.Acquire(ctx, room) != nil {
		return registry.ErrOverloaded.Because("too many configurations are being published; nothing was stored")
	}
	return nil
}

// Policy says what WriteEach does with a key that has a formal content.
type Policy uint8

// The policies.
const (
	// Abort stops at the first such key. What came before it stays written.
	Abort Policy = iota
	Skip
	Overwrite
)

// Outcome says what became of the operations of WriteEach, in their order.
type Outcome struct {
	Written, Skipped []config.Key
	// Conflict is the key at which Abort stopped, or nil. The operations behind it count as skipped.
	Conflict *config.Key
}

// writeEach is Writer.WriteEach for operations that are valid and permitted.
func (s *Service) writeEach(ctx context.Context, via Proposer, author registry.Origin, ops []config.Op, p Policy) (out Outcome, err error) {
	for pieces := config.Split(ops, config.LoadOf, config.Load{}); len(pieces) > 0; {
		view, err := s.confirmed(ctx)
		if err != nil {
			return out, err
		}
		b := p.apply(view, pieces[0])
		if len(b.ops) > 0 {
			_, err = s.write(ctx, via, config.Write{Author: author, Ops: b.ops})
		}
		if p != Overwrite && errors.Is(err, registry.ErrGuardFailed) {
			continue // someone created a key meanwhile, which the next view shows
		}
		if err != nil {
			return out, err
		}
		out.Written, out.Skipped = appendKeys(out.Written, b.ops), append(out.Skipped, b.skipped...)
		if rest := ops[len(out.Written)+len(out.Skipped):]; b.aborted {
			out.Conflict, out.Skipped = &rest[0].Key, appendKeys(out.Skipped, rest[1:])
			break
		}
		pieces = pieces[1:]
	}
	return out, nil
}

// batch is what a policy makes of some operations. If it was aborted, it ends before the conflict.
type batch struct {
	ops     []config.Op
	skipped []config.Key
	aborted bool
}

func (p Policy) apply(view *config.View, ops []config.Op) (b batch) {
	taken := make(map[config.Key]bool)
	for _, op := range ops {
		switch exists := taken[op.Key] || view.Get(op.Key).Content("") != nil; {
		case p == Overwrite:
		case !exists:
			op.IfRevision, op.IfMD5, op.Gray = new(uint64), "", config.Gray{}
		case p == Skip:
			b.skipped = append(b.skipped, op.Key)
			continue
		default:
			b.aborted = true
			return b
		}
		b.ops, taken[op.Key] = append(b.ops, op), true
	}
	return b
}

func appendKeys(keys []config.Key, ops []config.Op) []config.Key {
	for i := range ops {
		keys = append(keys, ops[i].Key)
	}
	return keys
}
