package raftnode

import (
	"bytes"
	"context"
	"errors"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/proposer"
)

// calledBy lets a clock tell the stamp of an entry from its other readings.
func calledBy(function string) bool { return bytes.Contains(debug.Stack(), []byte(function+"(")) }

// TestOutcome_NamesTheTermOfTheEntryItself: the leader lost its leadership and won it
// again between the look at its term and the append. The answer named the entry under the
// earlier term, and a follower with an entry of that name, never committed, would have
// taken it for committed.
func TestOutcome_NamesTheTermOfTheEntryItself(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var step atomic.Pointer[func()]
		c := startCluster(t, 1, func(_ int, o *Options) {
			o.WallClock = func() time.Time {
				if !calledBy("(*Proposer).send") {
					return time.Now()
				}
				if f := step.Swap(nil); f != nil {
					(*f)()
				}
				return time.Now()
			}
		})
		n := c.nodes[0]
		r, term := n.local.Raft(), n.local.Raft().CurrentTerm()
		again := func() {
			n.core.transport.Deliver(raft.RPC{
				Command: &raft.AppendEntriesRequest{
					RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte("x/1"), Addr: []byte("x:1")}, Term: term + 1,
				},
				RespChan: make(chan raft.RPCResponse, 1),
			})
			eventually(t, 15*time.Second, "leading again", func() error {
				if r.State() != raft.Leader || r.CurrentTerm() <= term {
					return errors.New("not yet")
				}
				return nil
			})
		}
		step.Store(&again)
		encoded, err := codec.EncodeCommand(instance(1))
		if err != nil {
			t.Fatal(err)
		}
		outcomes, err := n.router.ProposeHere(context.Background(), []proposer.Pending{{Cmd: instance(1), Encoded: encoded}}, nil)
		if err != nil || outcomes[0].Err != nil {
			t.Fatalf("%+v, %v", outcomes, err)
		}
		var entry raft.Log
		if err := n.store.Log.GetLog(outcomes[0].Result.Index, &entry); err != nil {
			t.Fatal(err)
		}
		if entry.Term <= term || outcomes[0].Term != entry.Term {
			t.Errorf("the outcome names term %d, the entry has %d, the proposer looked in %d", outcomes[0].Term, entry.Term, term)
		}
	})
}
