package readindex

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// Options make a Reader. All are needed.
type Options struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    *transport.Peers
	// Term is the term in which this node takes commands, 0 without one; Leads is that too,
	// but 0 while the node has fallen silent.
	Term, Leads func() uint64
	// Applied is the index of the last entry that the state machine has applied.
	Applied func() uint64
	// Log tells which committed entries that is still short of.
	Log Log
	// Timeout bounds ReadIndex, CheckTimeout one leadership check.
	Timeout, CheckTimeout time.Duration
	Metrics               prometheus.Registerer
}

// Reader finds read indexes and proves leadership. Its methods are safe for concurrent
// use.
type Reader struct {
	opts     Options
	verifies prometheus.Counter
	verifier *singleRound
	remote   *singleRound
	quorum   quorum // used by the verifier
}

// New makes a reader. Nothing is answered before Run.
func New(opts Options) *Reader {
	r := &Reader{opts: opts, verifies: promauto.With(opts.Metrics).NewCounter(prometheus.CounterOpts{
		Name: "rollcall_raft_verify_total", Help: "Leadership checks.",
	})}
	r.quorum.timeout = opts.CheckTimeout
	r.verifier, r.remote = newSingleRound(r.verify), newSingleRound(r.askLeader)
	return r
}

// Run makes the rounds until ctx ends.
func (r *Reader) Run(ctx context.Context) {
	var group sync.WaitGroup
	group.Go(func() { r.verifier.loop(ctx) })
	group.Go(func() { r.remote.loop(ctx) })
	group.Wait()
}

// VerifyLeader proves that this node leads: a majority said so after the call began.
// Callers that wait at the same time share one round. Errors: registry.ErrNotLeader,
// registry.ErrTimeout when ctx ended first.
func (r *Reader) VerifyLeader(ctx context.Context) error {
	if r.opts.Term() == 0 {
		return registry.ErrNotLeader
	}
	_, err := r.verifier.do(ctx)
	return asWait(err)
}

// verify is one round, run by the verifier.
func (r *Reader) verify(ctx context.Context) (uint64, error) {
	now, term := r.opts.Local.Raft(), r.opts.Term()
	if now == nil || term == 0 {
		return 0, registry.ErrNotLeader
	}
	r.verifies.Inc()
	// Leadership may have been lost and won again while the end of the old term has not
	// been dealt with here: what was read in it is not proven by the later one.
	if err := r.confirmLeadership(ctx, now, term); err != nil {
		return 0, err
	}
	return term, nil
}

// ReadIndex is the index that this node must have applied before it serves a
// linearizable read that began before the call. It works on any node. Errors:
// registry.ErrNoLeader when none was found in the time of ctx.
func (r *Reader) ReadIndex(ctx context.Context) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, r.opts.Timeout)
	defer cancel()
	for {
		v := r.opts.Observer.Load()
		var index uint64
		var err error
		switch {
		case v.ID == "":
			if fault := r.opts.Observer.Await(ctx, v); fault != nil {
				return 0, fault
			}
			continue
		case v.Self:
			index, err = r.Here(ctx)
		default:
			index, err = r.remote.do(ctx)
		}
		if err == nil {
			return index, nil
		}
		if !r.opts.Observer.Pause(ctx, v) {
			return 0, registry.ErrNoLeader
		}
	}
}

// Here is ReadIndex on the leader: its own applied index, once that covers all that was
// committed at the call, and a leadership check.
func (r *Reader) Here(ctx context.Context) (uint64, error) {
	term := r.opts.Leads()
	if term == 0 {
		return 0, registry.ErrNotLeader
	}
	committed := r.lastCommitted()
	verified, err := r.verifier.do(ctx)
	if err != nil {
		return 0, asWait(err)
	}
	if verified != term {
		return 0, registry.ErrNotLeader
	}
	if committed > 0 {
		if err := r.opts.Log.WaitApplied(ctx, committed); err != nil {
			return 0, registry.ErrTimeout
		}
	}
	return r.opts.Applied(), nil
}

// askLeader asks the leader, run by remote.
func (r *Reader) askLeader(ctx context.Context) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, r.opts.Timeout)
	defer cancel()
	v := r.opts.Observer.Load()
	if v.ID == "" || v.Self {
		return 0, registry.ErrNotLeader
	}
	stop := r.opts.Observer.CancelWhenReplaced(v, cancel)
	defer stop()
	client, err := r.opts.Peers.Connected(ctx, v.Address)
	if err != nil {
		return 0, fmt.Errorf("read index: %w", err)
	}
	resp, err := client.ReadIndex(ctx, &peerpb.ReadIndexRequest{})
	if err != nil {
		return 0, fmt.Errorf("read index: %w", err)
	}
	return indexIn(resp)
}

// indexIn is the index that a leader answered with. One that leads has applied something,
// so an answer without an index is that to another call: a stream that lost bytes on its
// way, which no network does but a broken proxy may, makes calls be taken for others, and
// index 0 would let any state pass for the latest.
func indexIn(resp *peerpb.ReadIndexResponse) (uint64, error) {
	switch {
	case resp.NotLeader:
		return 0, registry.ErrNotLeader
	case resp.Index == 0:
		return 0, errors.New("read index: the leader's answer holds none")
	}
	return resp.Index, nil
}

// asWait makes the end of a context a registry.ErrTimeout.
func asWait(err error) error {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		return registry.ErrTimeout
	}
	return err
}
