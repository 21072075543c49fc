package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// EntryID names one entry of the log for good: two entries of one index and term are the
// same (log matching, Raft section 5.3). The zero value names none.
type EntryID struct{ Index, Term uint64 }

// commitNotifier hands Raft what arrives for it, and lets a follower know at once that an
// entry is committed when the leader has said so beside Raft.
//
// Raft tells a follower of a commit with the append that comes next. A client that waits
// on the follower for its own write would so wait for the writes of others, or on an idle
// cluster for CommitTimeout. What the leader's answer says is what such an append says:
// it is handed to Raft as one without entries, right behind the entry that it tells of.
//
// An entry named by index and term is the only one of that name, and committed is
// committed: a leader that has been replaced meanwhile was right too. Raft itself refuses
// what is of an older term than its own, and what it has no such entry for.
//
// Late news of a dead leader must not keep it alive. Raft takes what it is handed in its
// own time, and by then the follower may have missed its leader and be a candidate, in the
// same term, which an append would end. So what was offered and not taken is retracted the
// moment that Raft's leader or state changes, and is not offered for long.
type commitNotifier struct {
	in  <-chan raft.RPC
	out chan raft.RPC
	// intercept returns true for a call that it has answered in place of Raft.
	intercept func(raft.RPC) bool
	// request makes the append that tells of an entry, and says for how long it may be
	// offered; nil when there is no use for it.
	request func(EntryID) (*raft.AppendEntriesRequest, time.Duration)

	wake  chan struct{}
	stop  chan struct{}
	ended chan struct{}
	once  sync.Once

	passed EntryID // the last entry handed to Raft; only run uses it

	mu      sync.Mutex
	told    EntryID                    // the newest that is committed and was not handed on
	offered *raft.AppendEntriesRequest // what Raft may take at any moment, else nil
}

// newCommitNotifier starts the goroutine that hands on; close ends it.
func newCommitNotifier(in <-chan raft.RPC, intercept func(raft.RPC) bool,
	request func(EntryID) (*raft.AppendEntriesRequest, time.Duration)) *commitNotifier {
	n := &commitNotifier{
		in: in, out: make(chan raft.RPC), intercept: intercept, request: request,
		wake: make(chan struct{}, 1), stop: make(chan struct{}), ended: make(chan struct{}),
	}
	go n.run()
	return n
}

// close ends the handing on and waits for that. What comes in is not taken any more.
func (n *commitNotifier) close() {
	n.once.Do(func() { close(n.stop) })
	<-n.ended
}

// notify notes that an entry is committed. It does not block.
func (n *commitNotifier) notify(e EntryID) {
	n.mu.Lock()
	newer := e.Term > n.told.Term || e.Term == n.told.Term && e.Index > n.told.Index
	if newer {
		n.told = e
	}
	n.mu.Unlock()
	if newer {
		select {
		case n.wake <- struct{}{}:
		default:
		}
	}
}

func (n *commitNotifier) run() {
	defer close(n.ended)
	for {
		select {
		case rpc := <-n.in:
			if !n.intercept(rpc) && !n.forward(rpc) {
				return
			}
			n.note(rpc)
		case <-n.wake:
		case <-n.stop:
			return
		}
		n.offer()
	}
}

// forward waits until Raft takes a call; false when it is to take no more.
func (n *commitNotifier) forward(rpc raft.RPC) bool {
	select {
	case n.out <- rpc:
		return true
	case <-n.stop:
		return false
	}
}

func (n *commitNotifier) note(rpc raft.RPC) {
	if req, is := rpc.Command.(*raft.AppendEntriesRequest); is && len(req.Entries) > 0 {
		last := req.Entries[len(req.Entries)-1]
		n.passed = EntryID{last.Index, last.Term}
	}
}

// offer tells Raft of the newest commit, unless that is retracted.
func (n *commitNotifier) offer() {
	req, within := n.pendingAppend()
	if req == nil {
		return
	}
	late := time.NewTimer(within)
	defer late.Stop()
	select {
	case n.out <- raft.RPC{Command: req, RespChan: make(chan raft.RPCResponse, 1)}:
	case <-late.C:
	case <-n.stop:
	}
	n.mu.Lock()
	n.offered = nil
	n.mu.Unlock()
}

// retract makes what is offered void: of term 0, which Raft takes for older than its own.
// It is called by Raft's main loop, which is also what takes and reads it.
func (n *commitNotifier) retract() {
	n.mu.Lock()
	if n.offered != nil {
		n.offered.Term = 0
	}
	n.mu.Unlock()
}

// pendingAppend is the append that tells of the newest commit. An entry that has not come
// yet is told of when it has: Raft takes one call after the other, so whatever has been
// handed on before is in the log by then.
func (n *commitNotifier) pendingAppend() (req *raft.AppendEntriesRequest, within time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	e := n.told
	if e == (EntryID{}) || e.Term == n.passed.Term && e.Index > n.passed.Index || e.Term > n.passed.Term {
		return nil, 0
	}
	n.told = EntryID{}
	// Looked at under the lock: a change that comes later retracts it.
	n.offered, within = n.request(e)
	return n.offered, within
}

// emptyAppend makes the append that tells this follower's Raft of a committed entry; nil
// when it knows that already, follows nobody, is in another term, or has not heard of its
// leader lately: to Raft this append is a word from it.
func (t *Transport) emptyAppend(e EntryID) (*raft.AppendEntriesRequest, time.Duration) {
	r := t.opts.Local.Raft()
	if r == nil || r.CommitIndex() >= e.Index || r.State() != raft.Follower || r.CurrentTerm() != e.Term {
		return nil, 0
	}
	address, id := r.LeaderWithID()
	fresh := t.opts.FreshContact - time.Since(r.LastContact())
	if id == "" || id == t.opts.Local.ID() || fresh <= 0 {
		return nil, 0
	}
	return &raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{
			ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: t.EncodePeer(id, address),
		},
		Term:         e.Term,
		PrevLogEntry: e.Index, PrevLogTerm: e.Term,
		LeaderCommitIndex: e.Index,
	}, fresh
}

// Watch makes news that Raft has not taken void when its leader or its state changes. It
// must be called before Local has r.
func (t *Transport) Watch(r *raft.Raft) {
	// The filter of an observer runs in Raft's main loop, inside of the change.
	r.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			t.notifier.retract()
		}
		return false
	}))
}

// Shutdown stops a watched Raft and waits for it. Raft's own Shutdown changes the state outside of
// the main loop, where a retraction would race with the loop's read; so the offers end first.
func (t *Transport) Shutdown(r *raft.Raft) error {
	t.notifier.close()
	return r.Shutdown().Error()
}
