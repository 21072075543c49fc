package fsm

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/fsm/apply"
	"github.com/rollcall-io/rollcall/fsm/feed"
	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Level is the highest feature level that this build can apply.
const Level = codec.Level

// largeEntry is the size in bytes from which readers get the lock after an entry.
const largeEntry = 256 << 10

// Options are the settings of an FSM. The zero value works.
type Options struct {
	// Logger gets divergence, restores and listeners' panics; nil means none.
	Logger hclog.Logger
	// Metrics is where the metrics are registered; nil means nowhere.
	Metrics prometheus.Registerer
	// Fatal is called with an entry that this build cannot apply, before anything of its
	// batch is. It should end the process; nil means panic. When it returns, the FSM
	// answers every further batch and snapshot with the same error and applies nothing.
	Fatal func(error)
	// FeedCapacity bounds the services that wait in the change feed, 0 means
	// feed.DefaultCapacity. Beyond it all are replaced by one resync.
	FeedCapacity int
}

// FSM is the replicated state machine. Raft calls Apply, ApplyBatch, Snapshot and
// Restore from one goroutine; all other methods are safe for concurrent use.
type FSM struct {
	log     hclog.Logger
	fatal   func(error)
	metrics *measure.Metrics
	feed    *feed.Feed
	waiters feed.Waiters
	broken  error // set once by an entry that cannot be applied; Raft's goroutine only

	// applied follows state.Index and is stored under mu, so that who sees an index here
	// and then takes mu sees the state of that index.
	applied atomic.Uint64
	// logApplied is the same entry by Raft's index, offset the difference.
	logApplied, offset atomic.Uint64
	logWaiters         feed.Waiters
	summary            atomic.Pointer[usage.Summary] // stored like applied
	configs            atomic.Pointer[config.View]   // likewise
	lastTime           atomic.Int64                  // likewise
	authMode           atomic.Uint32                 // likewise

	// Reader holds the lock and the state: its mu guards all below too.
	Reader
	tx               *txn.Tx
	counts           measure.Counts // of the current batch
	ring             ring
	observers        []*registration
	sessionObservers []*sessionRegistration
	events           []EventListener
	configObservers  []ConfigObserver
	failures         outbox.Failures
}

var _ raft.BatchingFSM = (*FSM)(nil)

// New is an empty state machine with its notifier running; end it with Close.
func New(o Options) *FSM {
	if o.Logger == nil {
		o.Logger = hclog.NewNullLogger()
	}
	if o.Fatal == nil {
		o.Fatal = func(err error) { panic(err) }
	}
	if o.FeedCapacity <= 0 {
		o.FeedCapacity = feed.DefaultCapacity
	}
	f := &FSM{log: o.Logger, fatal: o.Fatal, Reader: Reader{state: state.New()}}
	f.metrics = measure.New(o.Metrics, gaugesOf(f))
	if o.Metrics != nil {
		o.Metrics.MustRegister(borrowedGauge{&f.Reader})
	}
	f.summary.Store(new(usage.Summary))
	f.tx = txn.New(f.state, told{f})
	f.feed = feed.New(feed.Options{
		Source: f, Capacity: o.FeedCapacity, Log: o.Logger,
		Dropped:  func(tasks int) { f.metrics.FeedDropped.Add(float64(tasks)) },
		Resynced: f.metrics.FeedResyncs.Inc, Panicked: f.metrics.FeedPanics.Inc,
	})
	return f
}

// Close stops the change feed and waits for a listener that is being called. What still
// waits in the feed is dropped. Apply may go on; its changes are no longer handed out.
func (f *FSM) Close() { f.feed.Close() }

// Apply applies one entry; see ApplyBatch.
func (f *FSM) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// ApplyBatch applies committed entries in order, under one lock unless a restore or a large entry is among
// them, and returns one response for each: of a command entry []command.Result, one for each command; of
// others nil. All entries are decoded before any is applied: one that cannot be goes to
// Options.Fatal, and the responses are that error.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	start := measure.Now()
	responses := make([]any, len(logs))
	entries, err := f.decode(logs)
	if err != nil {
		for i := range responses {
			responses[i] = err
		}
		return responses
	}
	from := 0
	for i := range logs {
		switches := apply.Switches(&entries[i])
		if !switches && i < len(logs)-1 && len(logs[i].Data) < largeEntry {
			continue
		}
		f.applyEntries(logs[from:i+1], entries[from:], responses[from:], !switches)
		if switches {
			f.switchState(&entries[i], responses[i].([]command.Result))
		}
		f.wake()
		from = i + 1
	}
	f.metrics.Applied(start, len(logs), &f.counts)
	return responses
}

// applyEntries applies entries under one lock. Unless they are complete, the last does not count as
// applied yet.
func (f *FSM) applyEntries(logs []*raft.Log, entries []command.Entry, responses []any, complete bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for i, l := range logs {
		index := l.Index + f.state.Globals.IndexOffset
		if l.Type == raft.LogCommand {
			responses[i] = apply.Entry(f.tx, index, l.Term, &entries[i], &f.counts)
		}
		f.state.Index, f.state.Term = index, l.Term
		f.ring.add(index, f.state.Sum)
	}
	f.tx.Flush()
	f.feed.Kick()
	if complete {
		f.storeApplied()
	} else {
		f.publishConfigs() // a capture may be taken before the switch
	}
}

// storeApplied publishes the position of the state. Call it under mu, and wake afterwards.
func (f *FSM) storeApplied() {
	f.publishConfigs()
	f.summary.Store(new(f.state.SettleUsage()))
	f.offset.Store(f.state.Globals.IndexOffset)
	f.lastTime.Store(f.state.Globals.LastTime)
	f.authMode.Store(uint32(f.state.Globals.AuthMode))
	f.applied.Store(f.state.Index)
	f.logApplied.Store(f.state.LogIndex())
}

func (f *FSM) wake() {
	f.waiters.Wake(f.applied.Load())
	f.logWaiters.Wake(f.logApplied.Load())
}

// decode reads every command entry of a batch, or reports the first that this build
// cannot apply.
func (f *FSM) decode(logs []*raft.Log) ([]command.Entry, error) {
	if f.broken != nil {
		return nil, f.broken
	}
	entries := make([]command.Entry, len(logs))
	for i, l := range logs {
		if l.Type != raft.LogCommand {
			continue
		}
		entry, err := codec.DecodeEntry(l.Data)
		if err == nil {
			err = tooNew(entry)
		}
		if err != nil {
			f.broken = fmt.Errorf("apply entry %d of term %d: %w: nothing of it was applied; "+
				"the log was written by a newer rollcall or is damaged: run the newest version that any member runs",
				l.Index, l.Term, err)
			f.fatal(f.broken)
			return nil, f.broken
		}
		entries[i] = entry
	}
	return entries, nil
}

// tooNew reports an entry that raises the feature level beyond this build.
func tooNew(entry command.Entry) error {
	for _, c := range entry.Commands {
		if level, is := c.(command.FeatureLevel); is && level.Level > Level {
			return fmt.Errorf("feature level %d is unknown, the highest known is %d", level.Level, Level)
		}
	}
	return nil
}

// Refound gives the state another cluster id and drops its member records. It bypasses the
// log, so it is only for a state machine that no Raft runs on.
func (f *FSM) Refound(clusterID string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state.Refound(clusterID)
}

// SkipAhead raises the index, revisions and change stamps as a restore does, and returns the index
// at which Raft's log must go on. Like Refound, it bypasses the log.
func (f *FSM) SkipAhead(now time.Time) (logIndex uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state.SkipAhead(now.UnixMilli())
	f.storeApplied()
	return f.state.LogIndex()
}

// Listen adds a listener to the change feed; it is told of the changes that are handed out
// from now on.
func (f *FSM) Listen(l feed.Listener) { f.feed.Listen(l) }

// Applied is the index of the last entry applied, command or configuration. A read that
// follows sees the state of that index or a later one. Like every index in the state and in
// results, it is Raft's index plus IndexOffset.
func (f *FSM) Applied() uint64 { return f.applied.Load() }

// LastTime is Reader.LastTime without a lock. A read that follows sees the entry of that time, and
// every change that it does not see has a stamp of at least that time.
func (f *FSM) LastTime() int64 { return f.lastTime.Load() }

// AuthMode is the cluster's decision on who needs a login. It takes no lock.
func (f *FSM) AuthMode() account.AuthMode { return account.AuthMode(f.authMode.Load()) }

// WaitApplied blocks until index is applied. When ctx ends before, the error is an
// ErrTimeout.
func (f *FSM) WaitApplied(ctx context.Context, index uint64) error {
	return f.waiters.Wait(ctx, index, f.applied.Load)
}

// IndexOffset is what restores have added to Raft's indexes. It never decreases.
func (f *FSM) IndexOffset() uint64 { return f.offset.Load() }

// LogApplied is Applied without the offset.
func (f *FSM) LogApplied() uint64 { return f.logApplied.Load() }

// WaitLogApplied is WaitApplied for an index of Raft's log.
func (f *FSM) WaitLogApplied(ctx context.Context, logIndex uint64) error {
	return f.logWaiters.Wait(ctx, logIndex, f.logApplied.Load)
}
