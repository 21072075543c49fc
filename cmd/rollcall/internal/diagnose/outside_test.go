package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestStatus_ANodeOutsideTheClusterDoesNotJudgeIt(t *testing.T) {
	for condition, judges := range map[string]bool{"removed": false, "left_behind": false, "starting": true, "": true} {
		st := status{Status: apiv1.Status{
			ID: "n3", Condition: condition, NotReady: "the reason", Members: []apiv1.StatusMember{{ID: "n1", State: "DOWN"}},
		}}
		st.findProblems()
		said := fmt.Sprint(checkCluster(st, apiv1.Diagnostics{}))
		for _, verdict := range []string{"writes are refused", "n1 is DOWN", "start the members"} {
			if strings.Contains(said, verdict) != judges || !strings.Contains(said, "the reason") {
				t.Errorf("condition %q: %s", condition, said)
			}
		}
	}
}

func TestStatus_NamesThePassedNodesThatAreNoPeers(t *testing.T) {
	for _, c := range []struct {
		passed apiv1.Status
		want   []string
	}{
		{apiv1.Status{ID: "n1", NotReady: "no cluster yet"}, []string{"n1 is not ready: no cluster yet"}},
		{apiv1.Status{ID: "n3", ClusterID: "c", Ready: true}, []string{"n3 knows no leader"}},
		{apiv1.Status{ID: "n1", ClusterID: "c", Ready: true}, nil}, // it has just learned of the election
	} {
		st := status{
			Status: apiv1.Status{ID: "n2", ClusterID: "c", Ready: true, Leader: "n2"},
			Peers:  []apiv1.Status{{ID: "n1", ClusterID: "c", Ready: true}},
			passed: []apiv1.Status{c.passed},
		}
		st.findProblems()
		if !slices.Equal(st.Problems, c.want) {
			t.Errorf("after %+v: %q, want %q", c.passed, st.Problems, c.want)
		}
	}
}
