// Package transport is Raft's way to the other members over the peer port, and the calls
// of nodes to each other beside it. It decides nothing about Raft.
//
// A Transport has the library's goroutines and one that hands Raft what arrives; each
// pipeline has one. All end with Close.
package transport

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

const (
	// MaxPool is how many idle connections are kept to each member.
	MaxPool = 3
	// Timeout bounds a call of Raft, from its last byte sent to the answer: what a connection
	// that is broken, and says so to nobody, costs.
	Timeout = 2 * time.Second
	// SnapshotTimeout bounds the sending of 256 KiB of a snapshot, and of a smaller one.
	SnapshotTimeout = 30 * time.Second
	// StallAfter is how long a store call may last before this node falls silent.
	StallAfter = 5 * time.Second
)

// ErrDiskStalled holds back Raft's calls while a store call hangs.
var ErrDiskStalled = errors.New("held back: the log store hangs")

// Transport is Raft's network transport with the changes below, and those of pipeline, commitNotifier,
// answerStaleSnapshot, refuseLaterTerm, trimCovered, unreachable, repeatRejected, loneRestore and pastClosedConnections.
//
// Heartbeats go through Raft's main loop. With the handler that Raft sets for them the
// transport's own goroutine would change the term while the main loop of a leader is
// about to append, and the entry would get the term of another leader: replicas then
// differ for good (hashicorp/raft #695).
//
// While a store call lasts too long nothing is sent. Raft's heartbeats do not depend on
// the disk, so a leader whose disk hangs would stay leader and stop the cluster; silent,
// it is replaced, and learns of that when the call returns.
//
// Snapshots are sent over connections of their own, with a timeout of their own: the one
// of all other calls is how long a broken connection goes unnoticed.
type Transport struct {
	*raft.NetworkTransport

	opts      Options
	notifier  *commitNotifier
	snapshots *raft.NetworkTransport // sends them, with more patience

	unreachable unreachable
	lone        loneRestore
}

// Options make a Transport. All but SnapshotIndex are needed.
type Options struct {
	// Hanging tells for how long the present store call lasts.
	Hanging func() time.Duration
	Local   *member.Local
	// FreshContact is for how long after its last word a leader is believed to lead, when
	// others bring news of it; less than Raft's own timeout.
	FreshContact time.Duration
	// SnapshotIndex is that of the newest snapshot.
	SnapshotIndex func() uint64
}

// New makes a transport on the stream layer of c; it starts to take connections. Close
// ends it.
func New(c raft.NetworkTransportConfig, opts Options) *Transport {
	c.MsgpackUseNewTimeFormat = true
	t := &Transport{NetworkTransport: raft.NewNetworkTransportWithConfig(&c), opts: opts}
	t.notifier = newCommitNotifier(t.NetworkTransport.Consumer(), t.intercept, t.emptyAppend)
	c.Stream, c.Timeout = newDialOnly(c.Stream), SnapshotTimeout
	t.snapshots = raft.NewNetworkTransportWithConfig(&c)
	return t
}

// intercept reports whether it has responded to a call in place of Raft.
func (t *Transport) intercept(rpc raft.RPC) bool {
	if t.opts.Local == nil {
		return false
	}
	if t.answerStaleSnapshot(rpc) || refuseLaterTerm(rpc) || t.refuseForLoneRestore(rpc) {
		return true
	}
	t.trimCovered(rpc)
	return false
}

// Committed lets this node's Raft know that an entry is committed, as soon as the entry
// has arrived. It does not block.
func (t *Transport) Committed(e EntryID) { t.notifier.notify(e) }

// Deliver hands Raft a call as if it had come from another member, and waits until Raft
// takes it; false when it takes no more.
func (t *Transport) Deliver(rpc raft.RPC) bool { return t.notifier.forward(rpc) }

// Campaign makes this node's Raft start an election now, with the message that ends a
// leadership transfer. It returns false if ctx ends before Raft takes the message.
func (t *Transport) Campaign(ctx context.Context) bool {
	req := &raft.TimeoutNowRequest{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}}
	select {
	case t.notifier.out <- raft.RPC{Command: req, RespChan: make(chan raft.RPCResponse, 1)}:
		return true
	case <-ctx.Done():
		return false
	}
}

// Consumer gives what arrives for Raft.
func (t *Transport) Consumer() <-chan raft.RPC { return t.notifier.out }

// Close takes no more connections, and hands no more calls to Raft.
func (t *Transport) Close() error {
	t.notifier.close()
	return errors.Join(t.snapshots.Close(), t.NetworkTransport.Close())
}

// SetHeartbeatHandler does nothing; see Transport.
func (t *Transport) SetHeartbeatHandler(func(raft.RPC)) {}

// AppendEntries sends entries or a heartbeat.
func (t *Transport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if parts := splitAppend(args); parts != nil {
		return t.appendParts(id, target, args, resp, parts)
	}
	return t.appendWhole(id, target, args, resp)
}

func (t *Transport) appendWhole(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if err := t.awaitDisk(id, args.Term); err != nil {
		return err
	}
	if t.reassigned(target, id) {
		return errReassigned
	}
	err := t.NetworkTransport.AppendEntries(id, target, args, resp)
	switch {
	case err == nil:
		t.unreachable.release(id, responded)
		return t.repeatRejected(id, args, resp)
	case !isHeartbeat(args):
		return t.resend(id, args, resp, err)
	}
	return err
}

// reassigned reports whether a member's address has gone to another while a call waited for the disk or for an earlier part.
func (t *Transport) reassigned(address raft.ServerAddress, id raft.ServerID) bool {
	if t.opts.Local == nil {
		return false
	}
	holder, configured := t.opts.Local.At(address)
	return configured && holder != id
}

// AppendEntriesPipeline opens a pipeline of appends.
func (t *Transport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if err := t.checkStall(); err != nil {
		return nil, err
	}
	p, err := t.NetworkTransport.AppendEntriesPipeline(id, target)
	if err != nil {
		return nil, err
	}
	return newPipeline(p, t), nil
}

// RequestVote asks for a vote.
func (t *Transport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	if err := t.checkCandidate(args.LastLogTerm, args.LastLogIndex); err != nil {
		return err
	}
	return pastClosedConnections(func() error { return t.NetworkTransport.RequestVote(id, target, args, resp) })
}

// RequestPreVote asks whether a vote would be given.
func (t *Transport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	if err := t.checkCandidate(args.LastLogTerm, args.LastLogIndex); err != nil {
		return err
	}
	return pastClosedConnections(func() error { return t.NetworkTransport.RequestPreVote(id, target, args, resp) })
}

// TimeoutNow asks a member to take the leadership over.
func (t *Transport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	return pastClosedConnections(func() error { return t.NetworkTransport.TimeoutNow(id, target, args, resp) })
}

// InstallSnapshot sends a snapshot.
func (t *Transport) InstallSnapshot(id raft.ServerID, target raft.ServerAddress, args *raft.InstallSnapshotRequest, resp *raft.InstallSnapshotResponse, data io.Reader) error {
	if err := t.awaitDisk(id, args.Term); err != nil {
		return err
	}
	if t.reassigned(target, id) {
		return errReassigned
	}
	err := t.snapshots.InstallSnapshot(id, target, args, resp, data)
	if err != nil {
		t.awaitReturn(id, args.Term) // data is used up, so Raft has to repeat the call
	}
	return err
}
