package proposer

import (
	"context"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// forwardMargin is what the leader's answer may take beyond the commands' time.
const forwardMargin = 200 * time.Millisecond

// Dialer finds the way to another node. Connected waits until there is a connection: its
// error means that nothing was sent.
type Dialer interface {
	Connected(ctx context.Context, address string) (peerpb.PeerClient, error)
}

// ForwarderOptions make a Forwarder. All are needed.
type ForwarderOptions struct {
	Local    *member.Local
	Observer *leaderview.Observer
	Peers    Dialer
	// Committed is told of the last entry that an answer of the leader names.
	Committed func(transport.EntryID)
	// Term is this node's answer to a leadership check.
	Term    func() *peerpb.TermResponse
	Metrics *Metrics
}

// Forwarder carries commands to the leader, packed like entries. Its methods are safe for
// concurrent use.
type Forwarder struct {
	opts  ForwarderOptions
	m     *Metrics
	queue *Queue
	// configs carries writes of configurations in calls of their own. They may be large and are held
	// longer for slow members, and no registration should wait for either. Its own configs is nil.
	configs *Forwarder
}

// NewForwarder makes a forwarder.
func NewForwarder(opts ForwarderOptions) *Forwarder {
	f := newForwarder(opts)
	f.configs = newForwarder(opts)
	return f
}

func newForwarder(opts ForwarderOptions) *Forwarder {
	return &Forwarder{opts: opts, m: opts.Metrics, queue: NewQueue(Limits{
		Commands: queueCommands, Bytes: queueBytes, BatchCommands: entryCommands, BatchBytes: entryBytes,
		Deepen: deepenAt, Gather: gatherMax,
	}, forwardCalls)}
}

// Run carries what comes until ctx ends, and returns when the last call has ended.
func (f *Forwarder) Run(ctx context.Context) {
	var configs sync.WaitGroup
	defer configs.Wait()
	configs.Go(func() { f.configs.queue.Run(ctx, f.configs.send) })
	f.queue.Run(ctx, f.send)
}

// Waiting is how many commands wait to be carried.
func (f *Forwarder) Waiting() int { return f.queue.Len(Client) + f.configs.queue.Len(Client) }

// End refuses what waits and what comes for good.
func (f *Forwarder) End() {
	f.queue.Close(registry.ErrShuttingDown)
	f.configs.queue.Close(registry.ErrShuttingDown)
}

// Forward hands one command to the leader and waits for its outcome.
func (f *Forwarder) Forward(ctx context.Context, p *Pending) peermsg.Outcome {
	if p.writesConfigs() {
		f = f.configs
	}
	return f.queue.submitOne(ctx, Client, Pending{Encoded: p.Encoded, Deadline: p.Deadline, Trace: p.Trace})
}

// send prepares one call; it is Send.
func (f *Forwarder) send(items []*Item) func() {
	v := f.opts.Observer.Load()
	if v.ID == "" || v.Self {
		return func() { f.finish(items, registry.ErrNotLeader, "no_leader") }
	}
	return func() { f.call(items, v) }
}

// call makes the call to the leader of a view and, if it turns out not to lead, one
// more to the node that it names.
func (f *Forwarder) call(items []*Item, v *leaderview.View) {
	began := time.Now()
	resp, fault, outcome := f.once(items, v, v.Address)
	if fault == nil && resp.NotLeader {
		if hint := resp.Leader; hint.GetAddress() != "" && hint.Address != v.Address && hint.Address != f.opts.Local.Address {
			// The call must outlast v, which ends when this node hears of that very leader.
			resp, fault, outcome = f.once(items, &leaderview.View{ID: hint.Id, Term: hint.Term}, hint.Address)
		}
	}
	f.m.forwardSeconds.Observe(time.Since(began).Seconds())
	if fault != nil {
		f.finish(items, fault, outcome)
		return
	}
	if resp.NotLeader {
		f.finish(items, registry.ErrNotLeader, "not_leader")
		return
	}
	outcomes, err := peermsg.DecodeOutcomes(resp, len(items))
	if err != nil {
		f.finish(items, registry.ErrUncertain.Because(err.Error()), "uncertain")
		return
	}
	// Before the callers hear of it: they wait for the entry to be applied here.
	if last := resp.Last; last != nil {
		f.opts.Committed(transport.EntryID{Index: last.Index, Term: last.Term})
	}
	f.m.forwards.WithLabelValues("ok").Inc()
	f.m.forwarded.WithLabelValues("ok").Add(float64(len(items)))
	f.queue.Finish(items, func(i int) peermsg.Outcome { return outcomes[i] })
}

func (f *Forwarder) finish(items []*Item, fault *registry.Error, outcome string) {
	f.m.forwards.WithLabelValues(outcome).Inc()
	f.m.forwarded.WithLabelValues(outcome).Add(float64(len(items)))
	f.queue.Finish(items, func(int) peermsg.Outcome { return peermsg.Outcome{Err: fault} })
}

// once makes one call to one address. A fault of ErrNotLeader means that nothing was
// sent; after that no failure tells what became of the commands.
func (f *Forwarder) once(items []*Item, v *leaderview.View, address string) (*peerpb.ProposeResponse, *registry.Error, string) {
	now := time.Now()
	latest := now
	for _, it := range items {
		if it.Deadline.After(latest) {
			latest = it.Deadline
		}
	}
	ctx, cancel := context.WithDeadline(context.Background(), latest.Add(forwardMargin))
	defer cancel()
	stop := f.opts.Observer.CancelWhenReplaced(v, cancel)
	defer stop()
	client, err := f.opts.Peers.Connected(ctx, address)
	if err != nil {
		return nil, registry.ErrNotLeader, "unreachable"
	}
	resp, err := client.Propose(ctx, f.request(items, time.Now()))
	switch {
	case err == nil:
		return resp, nil, "ok"
	case f.opts.Observer.Load().Succeeds(v):
		return nil, registry.ErrUncertain.Because("outcome unknown: the leader was replaced"), "replaced"
	case status.Code(err) == codes.Unimplemented, status.Code(err) == codes.InvalidArgument:
		return nil, registry.ErrUnsupported.Because("leader refuses the call: " + err.Error()), "refused"
	}
	return nil, registry.ErrUncertain.Because("outcome unknown: " + err.Error()), "uncertain"
}

func (f *Forwarder) request(items []*Item, now time.Time) *peerpb.ProposeRequest {
	size := 0
	for _, it := range items {
		size += len(it.Encoded)
	}
	req := &peerpb.ProposeRequest{
		Node: f.opts.Local.Node, SenderTerm: f.opts.Term(), Commands: make([]byte, 0, size),
		Lengths: make([]uint32, len(items)), RemainingMs: make([]uint32, len(items)),
	}
	for i, it := range items {
		req.Commands = append(req.Commands, it.Encoded...)
		req.Lengths[i] = uint32(len(it.Encoded))
		req.RemainingMs[i] = uint32(max(0, it.Deadline.Sub(now).Milliseconds())) // at 0 the leader drops it
		if it.Trace != "" {
			if req.Traceparents == nil {
				req.Traceparents = make(map[uint32]string)
			}
			req.Traceparents[uint32(i)] = it.Trace
		}
	}
	return req
}
