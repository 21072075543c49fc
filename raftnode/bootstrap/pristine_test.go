package bootstrap

import (
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

func TestPristine_Decisions(t *testing.T) {
	b := &Bootstrap{opts: Options{Local: &member.Local{Node: "n1", Incarnation: "1"}}}
	config := raft.Configuration{Servers: []raft.Server{{ID: "n1/1"}, {ID: "n2/2"}, {ID: "n3/3"}}}
	says := func(id, incarnation string, empty bool, members ...*peerpb.Member) *peerpb.HelloResponse {
		return &peerpb.HelloResponse{Node: &peerpb.Member{Id: id, Incarnation: incarnation}, Empty: empty, Members: members}
	}
	for _, row := range []struct {
		name     string
		answers  []*peerpb.HelloResponse
		complete bool
		want     pristineDecision
	}{
		{"nobody answers", nil, false, pristineWaits},
		{"one wiped, one missing", []*peerpb.HelloResponse{says("n2", "x", true)}, false, pristineWaits},
		{"one of the very nodes", []*peerpb.HelloResponse{says("n2", "2", true)}, false, pristineHolds},
		{"one counts on it", []*peerpb.HelloResponse{says("n2", "2", false), says("n3", "x", true)}, true, pristineHolds},
		{"both wiped", []*peerpb.HelloResponse{says("n2", "x", true), says("n3", "x", true)}, true, pristineForgets},
		{"another cluster", []*peerpb.HelloResponse{says("n2", "2", false, &peerpb.Member{Id: "n9"})}, false, pristineForgets},
	} {
		if got := b.decidePristine(config, row.answers, row.complete); got != row.want {
			t.Errorf("%s: %v, want %v", row.name, got, row.want)
		}
	}
}
