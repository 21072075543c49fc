package proposer

import (
	"context"
	"testing"
	"time"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/leaderview"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/transport"
)

// peers answer calls by address, and note who was called.
type peers struct {
	answers map[string]*peerpb.ProposeResponse
	called  []string
}

type peer struct {
	peerpb.PeerClient
	answer *peerpb.ProposeResponse
}

func (p *peers) Connected(_ context.Context, address string) (peerpb.PeerClient, error) {
	p.called = append(p.called, address)
	return peer{answer: p.answers[address]}, nil
}

func (p peer) Propose(context.Context, *peerpb.ProposeRequest, ...grpc.CallOption) (*peerpb.ProposeResponse, error) {
	return p.answer, nil
}

// A forwarder with an old view tries the leader that is named to it, once.
func TestForwarder_TriesTheNamedLeaderOnce(t *testing.T) {
	done := peermsg.EncodeOutcomes([]peermsg.Outcome{{Result: command.Result{Index: 7}, Term: 3}})
	away := func(to string) *peerpb.ProposeResponse {
		return &peerpb.ProposeResponse{NotLeader: true, Leader: &peerpb.Hint{Address: to}}
	}
	for name, row := range map[string]struct {
		answers map[string]*peerpb.ProposeResponse
		calls   int
		index   uint64
	}{
		"to the leader":      {map[string]*peerpb.ProposeResponse{"old": away("new"), "new": done}, 2, 7},
		"round and round":    {map[string]*peerpb.ProposeResponse{"old": away("new"), "new": away("old")}, 2, 0},
		"to the asking node": {map[string]*peerpb.ProposeResponse{"old": away("self")}, 1, 0},
	} {
		p := &peers{answers: row.answers}
		var told transport.EntryID
		f := NewForwarder(ForwarderOptions{
			Term:  noTerm,
			Local: &member.Local{Node: "n1", Address: "self"}, Peers: p, Metrics: NewMetrics(nil),
			Observer:  leaderview.New(&member.Local{}, func() uint64 { return 0 }, 1, nil),
			Committed: func(e transport.EntryID) { told = e },
		})
		g := NewGroup(1)
		g.Items[0].Deadline = time.Now().Add(time.Minute)
		f.call([]*Item{&g.Items[0]}, &leaderview.View{ID: "n2", Address: "old", Term: 1})
		outcomes, err := g.Wait(t.Context(), time.Time{})
		if err != nil || len(p.called) != row.calls || outcomes[0].Result.Index != row.index {
			t.Errorf("%s: called %v, outcome %+v, %v", name, p.called, outcomes, err)
		}
		if told.Index != row.index {
			t.Errorf("%s: told of %+v", name, told)
		}
	}
}

// A batch may wait for its connection beyond the deadlines of its older commands. Their callers have
// been refused, and a millisecond is enough for the leader to propose them.
func TestForwarder_GivesASpentCommandNoTime(t *testing.T) {
	f, now := NewForwarder(ForwarderOptions{Local: &member.Local{}, Term: noTerm}), time.Now()
	req := f.request([]*Item{{Deadline: now.Add(-time.Second)}, {Deadline: now.Add(time.Second)}}, now)
	if got := req.RemainingMs; got[0] != 0 || got[1] != 1000 {
		t.Errorf("remaining %v ms, want 0 and 1000", got)
	}
}

func noTerm() *peerpb.TermResponse { return nil }
