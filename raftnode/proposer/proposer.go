package proposer

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// Bounds of the way into the log.
const (
	queueCommands = 4096
	queueBytes    = 8 << 20
	entryCommands = 256
	entryBytes    = 256 << 10
	// MaxCommands is how many commands one call to the leader may carry.
	MaxCommands = 4 * entryCommands
	// inFlight is the number of entries on their way.
	inFlight = 4
	// forwardCalls is the number of calls to the leader on their way.
	forwardCalls = 4
	// deepenAt is how many commands must wait, at the least, for an entry to go out beside
	// others. The first goes at once, so a quiet cluster waits for nothing; but four small
	// entries cost four times the work of one that carries their commands, on every node,
	// and bring each command home no sooner.
	deepenAt = 64
	// gatherMax bounds the delay that group commit adds on each of the two hops.
	gatherMax = 8 * time.Millisecond
)

// EnqueueTimeout bounds the wait for room in Raft's own queue. It holds more entries
// than the proposer has in flight, so this only ends when Raft's main loop hangs.
const EnqueueTimeout = 500 * time.Millisecond

// Options make a Proposer. All are needed.
type Options struct {
	// Local is this node and its Raft.
	Local *member.Local
	// Wall stamps entries.
	Wall func() time.Time
	// Stuck is told of each refusal because a transfer is in progress, Moved of each entry
	// that went through.
	Stuck, Moved func()
	Metrics      *Metrics
}

// Proposer packs commands into log entries while this node leads. Its methods are safe for
// concurrent use.
type Proposer struct {
	opts  Options
	m     *Metrics
	queue *Queue

	term     atomic.Uint64 // of which it is open, 0 when closed
	inFlight atomic.Int32
}

// New makes a proposer that is closed.
func New(opts Options) *Proposer {
	p := &Proposer{opts: opts, m: opts.Metrics}
	p.queue = NewQueue(Limits{
		Commands: queueCommands, Bytes: queueBytes, BatchCommands: entryCommands, BatchBytes: entryBytes,
		Deepen: deepenAt, Gather: gatherMax,
	}, inFlight)
	p.queue.Close(registry.ErrNotLeader)
	return p
}

// Run sends what comes until ctx ends, and returns when the last entry has ended.
func (p *Proposer) Run(ctx context.Context) { p.queue.Run(ctx, p.send) }

// Waiting is how many commands wait to be packed.
func (p *Proposer) Waiting() int { return p.queue.Len(Client) + p.queue.Len(Background) }

// Busy reports whether an entry is in flight.
func (p *Proposer) Busy() bool { return p.inFlight.Load() > 0 }

// End refuses what waits and what comes for good.
func (p *Proposer) End() { p.queue.Close(registry.ErrShuttingDown) }

// Term is the term in which commands are taken, 0 while none are.
func (p *Proposer) Term() uint64 { return p.term.Load() }

// Open lets commands in for a term.
func (p *Proposer) Open(term uint64) {
	p.term.Store(term)
	p.queue.Open()
}

// Close refuses what waits and what comes. Entries in flight end by themselves.
func (p *Proposer) Close() {
	p.term.Store(0)
	p.queue.Close(registry.ErrNotLeader)
}

// send appends one entry; it is Send.
func (p *Proposer) send(items []*Item) func() {
	term, r := p.term.Load(), p.opts.Local.Raft()
	// Between two terms of this node another may have led: what was decided in the one
	// must not be appended in the other.
	if r == nil || term == 0 || r.CurrentTerm() != term {
		return func() { p.finish(items, registry.ErrNotLeader) }
	}
	commands := make([][]byte, len(items))
	for i, it := range items {
		commands[i] = it.Encoded
	}
	began := time.Now()
	data := codec.PackEntry(p.opts.Local.Node, term, p.opts.Wall().UnixMilli(), commands)
	p.m.inFlight.Set(float64(p.inFlight.Add(1)))
	if p.opts.Local.Transferring() { // asked after counting, so that a transfer either sees this entry or prevents it
		p.m.inFlight.Set(float64(p.inFlight.Add(-1)))
		return func() { p.finish(items, registry.ErrNotLeader) }
	}
	p.m.entryCommands.Observe(float64(len(items)))
	p.m.entryBytes.Observe(float64(len(data)))
	future := r.ApplyLog(raft.Log{Data: data}, EnqueueTimeout)
	return func() {
		err := future.Error()
		p.m.inFlight.Set(float64(p.inFlight.Add(-1)))
		p.m.entrySeconds.Observe(time.Since(began).Seconds())
		p.settle(items, future, err)
	}
}

// settle fans the results of an entry out.
func (p *Proposer) settle(items []*Item, future raft.ApplyFuture, err error) {
	if err != nil {
		if errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			p.opts.Stuck()
		}
		p.finish(items, faultOf(err))
		return
	}
	p.opts.Moved()
	applied, ok := future.Response().(Applied)
	if !ok || len(applied.Results) != len(items) {
		p.finish(items, registry.ErrUncertain.Because("the state machine gave no result"))
		return
	}
	logIndex := future.Index()
	p.queue.Finish(items, func(i int) peermsg.Outcome {
		result := applied.Results[i]
		return peermsg.Outcome{Result: result, Term: applied.Term, Offset: result.Index - min(result.Index, logIndex)}
	})
}

func (p *Proposer) finish(items []*Item, fault *registry.Error) {
	p.m.proposeFaults.WithLabelValues(faultName(fault)).Add(float64(len(items)))
	p.queue.Finish(items, func(int) peermsg.Outcome { return peermsg.Outcome{Err: fault} })
}
