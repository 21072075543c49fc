package diagnose

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestMergeLinkFindings(t *testing.T) {
	tried := apiv1.LinkFindings{Unanswered: []string{"n3"}, Findings: []apiv1.LinkFinding{
		{Link: "a", Node: "n1", Problem: "down", Unreachable: true, OthersRespond: true}, {Link: "b", Node: "n1", Problem: "down", Unreachable: true},
		{Link: "a", Node: "n2", Problem: "down", Unreachable: true, OthersRespond: true}, {Link: "a", Node: "n2", Problem: "token"},
	}}
	var got []string
	for _, f := range mergeLinkFindings(tried) {
		got = append(got, f.Node+" "+f.Result)
	}
	if want := []string{"n1,n2 warn", "n1 FAIL", "n2 FAIL", "n3 warn"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
