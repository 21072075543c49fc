package members

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestVerdict_NoQuorumMeansThatNoLeaderHasAMajority(t *testing.T) {
	leader := apiv1.Member{Voter: true, Reachable: true, Healthy: true, Leader: true}
	starting := apiv1.Member{Voter: true, Reachable: true, Condition: "starting"}
	behind := apiv1.Member{Voter: true, Reachable: true, Condition: "left_behind"}
	lagging := apiv1.Member{Voter: true, Reachable: true, Condition: "serving"}
	down := apiv1.Member{Voter: true}
	for name, c := range map[string]struct {
		items []apiv1.Member
		want  string
	}{
		"a starting voter completes the majority":    {[]apiv1.Member{leader, starting, down}, "a majority still votes"},
		"the leader is alone":                        {[]apiv1.Member{leader, down, down}, "no quorum"},
		"a voter that is left behind stores nothing": {[]apiv1.Member{leader, behind, down}, "no quorum"},
		"a voter that lags still stores":             {[]apiv1.Member{leader, lagging, down}, "a majority still votes"},
		"nobody leads":                               {[]apiv1.Member{starting, starting, down}, "no quorum"},
	} {
		list := apiv1.Members{Items: c.items}
		list.Quorum.Needed = 2
		list.Quorum.CanLose = -1
		if got := verdict(list); !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
