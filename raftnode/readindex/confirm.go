package readindex

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// confirmLeadership proves that no other leader was elected before the call began: a
// majority of the voters, asked since, is still in this node's term, and whoever elects
// another leader leaves it before (Raft, section 6.4 of the dissertation, with terms in place of heartbeats).
//
// Raft's own VerifyLeader does not prove it: it takes the answer to a heartbeat or an
// append that was sent before for one to the check. After a pause of the process such
// answers lie ready, from the time before others were elected.
func (r *Reader) confirmLeadership(ctx context.Context, now *raft.Raft, term uint64) error {
	others, need := otherVoters(r.opts.Local.Servers(), r.opts.Local.ID())
	agreed := r.quorum.ask(ctx, others, need, func(ctx context.Context, s raft.Server) bool {
		return r.termOf(ctx, s) == term
	})
	if agreed < need {
		return registry.ErrNotLeader.Because(fmt.Sprintf("leadership check: %d other voters confirm it, %d must", agreed, need))
	}
	if !leadsIn(now, term) {
		return registry.ErrNotLeader.Because("leadership check: another term")
	}
	return nil
}

// Confirmed is a leadership check without a message, for requests that had reached another node
// before that read its term as sender. It reports whether the two nodes are a majority in the term
// that this one leads. sender may be nil, which is enough for a lone voter. It does not block.
func (r *Reader) Confirmed(sender *peerpb.TermResponse) bool {
	now, term := r.opts.Local.Raft(), r.opts.Term()
	if now == nil || term == 0 {
		return false
	}
	return majorityWith(r.opts.Local.Servers(), r.opts.Local.ID(), term, sender) && leadsIn(now, term)
}

// majorityWith tells whether self, and sender if it is in the term, are a majority of the voters.
func majorityWith(servers []raft.Server, self raft.ServerID, term uint64, sender *peerpb.TermResponse) bool {
	others, need := otherVoters(servers, self)
	if sender.GetTerm() == term {
		if _, votes := member.Find(others, member.ServerID(sender.Node, sender.Incarnation)); votes {
			need--
		}
	}
	return need <= 0
}

// otherVoters are the voters without self, and how many of them a majority needs beside it.
func otherVoters(servers []raft.Server, self raft.ServerID) (others []raft.Server, need int) {
	others = make([]raft.Server, 0, len(servers))
	voters := 0
	for _, s := range servers {
		if s.Suffrage != raft.Voter {
			continue
		}
		if voters++; s.ID != self {
			others = append(others, s)
		}
	}
	return others, voters/2 + 1 - (voters - len(others))
}

// leadsIn is this node's own part in a check, which comes last.
func leadsIn(r *raft.Raft, term uint64) bool {
	return r.State() == raft.Leader && r.CurrentTerm() == term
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
