package readindex

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

func TestMajorityWith(t *testing.T) {
	const term = 7
	from := func(node, incarnation string, term uint64) *peerpb.TermResponse {
		return &peerpb.TermResponse{Node: node, Incarnation: incarnation, Term: term}
	}
	for name, c := range map[string]struct {
		voters, learners string // a letter for each; the leader is a
		sender           *peerpb.TermResponse
		want             bool
	}{
		"lone voter":              {"a", "b", nil, true},
		"two voters, no sender":   {"ab", "", nil, false},
		"three voters, no sender": {"abc", "", nil, false},
		"three voters":            {"abc", "", from("b", "1", term), true},
		"four voters":             {"abcd", "", from("b", "1", term), false},
		"later term":              {"abc", "", from("b", "1", term+1), false},
		"earlier term":            {"abc", "", from("b", "1", term-1), false},
		"wiped sender":            {"abc", "", from("b", "2", term), false},
		"learner":                 {"abc", "d", from("d", "1", term), false},
		"the leader itself":       {"abc", "", from("a", "1", term), false},
		"leader without a vote":   {"bc", "a", from("b", "1", term), false},
		"no configuration":        {"", "", from("b", "1", term), false},
	} {
		var servers []raft.Server
		for suffrage, nodes := range map[raft.ServerSuffrage]string{raft.Voter: c.voters, raft.Nonvoter: c.learners} {
			for _, node := range nodes {
				servers = append(servers, raft.Server{ID: member.ServerID(string(node), "1"), Suffrage: suffrage})
			}
		}
		if got := majorityWith(servers, member.ServerID("a", "1"), term, c.sender); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
