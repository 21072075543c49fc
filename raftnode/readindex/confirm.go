package readindex

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/registry"
)

// confirmLeadership proves that no other leader was elected before the call began: a
// majority of the voters, asked since, is still in this node's term, and whoever elects
// another leader leaves it before (Raft, section 6.4 of the dissertation, with terms in place of heartbeats).
//
// Raft's own VerifyLeader does not prove it: it takes the answer to a heartbeat or an
// append that was sent before for one to the check. After a pause of the process such
// answers lie ready, from the time before others were elected.
func (r *Reader) confirmLeadership(ctx context.Context, now *raft.Raft, term uint64) error {
	var others []raft.Server
	voters := 0
	for _, s := range r.opts.Local.Servers() {
		if s.Suffrage != raft.Voter {
			continue
		}
		if voters++; s.ID != r.opts.Local.ID() {
			others = append(others, s)
		}
	}
	need := voters/2 + 1 - (voters - len(others)) // this node, if it votes, is looked at last
	agreed := r.quorum.ask(ctx, others, need, func(ctx context.Context, s raft.Server) bool {
		return r.termOf(ctx, s) == term
	})
	if agreed < need {
		return registry.ErrNotLeader.Because(fmt.Sprintf("leadership check: %d other voters confirm it, %d must", agreed, need))
	}
	if now.State() != raft.Leader || now.CurrentTerm() != term {
		return registry.ErrNotLeader.Because("leadership check: another term")
	}
	return nil
}

// termOf asks another voter for its term, 0 when it does not answer or is another one.
func (r *Reader) termOf(ctx context.Context, s raft.Server) uint64 {
	client, err := r.opts.Peers.Connected(ctx, string(s.Address))
	if err != nil {
		return 0
	}
	resp, err := client.Term(ctx, &peerpb.TermRequest{})
	if err != nil || member.ServerID(resp.Node, resp.Incarnation) != s.ID {
		return 0
	}
	return resp.Term
}

// Term is a node's answer when it is asked for its term. A vote for another term is given
// only after the term is that node's.
func Term(local *member.Local) *peerpb.TermResponse {
	r := local.Raft()
	if r == nil {
		return &peerpb.TermResponse{}
	}
	return &peerpb.TermResponse{Term: r.CurrentTerm(), Node: local.Node, Incarnation: local.Incarnation}
}
