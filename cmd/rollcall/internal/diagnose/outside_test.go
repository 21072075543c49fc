package diagnose

import (
	"fmt"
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
