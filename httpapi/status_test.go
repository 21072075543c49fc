package httpapi

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

func TestStatus_TellsEverythingInEveryState(t *testing.T) {
	want := report.NodeStatus{
		ID: "n1", ClusterID: "c", Version: "v1", NotReady: "node is not ready", State: "Follower", Leader: "n2", Term: 7,
		Applied: 9, Snapshot: 5, LagMs: 12, FreeDisk: 1 << 30, Diverged: true, Services: 3, Instances: 4,
		Members: []report.Member{{ID: "n2", Address: "b:1", PeerAddress: "b:2", State: report.MemberUp, Leader: true, Voter: true}},
		Leases:  report.LeaseStatus{Leading: true, Total: 4, Unhealthy: 1, Silent: 2, Storm: true, Held: 2, Groups: []report.StormGroup{{By: "service", Name: "public/a", Leases: 2}}, CompensatedMs: 10, Kept: 1},
		Sessions: report.SessionStatus{Total: 9, Own: 3, Fenced: true, Silent: []liveness.SilentNode{
			{Node: "n3", Epoch: 17, Age: 4500 * time.Millisecond, GraceUsed: time.Second},
		}},
	}
	s, _ := newTestServer(t, func(o *Options) { o.Status = func() report.NodeStatus { return want } })
	code, body := askAs(s, "/api/v1/status", "curl")
	var got apiv1.Status
	if err := json.Unmarshal([]byte(body), &got); err != nil || code != 200 {
		t.Fatalf("%d %s: %v", code, body, err)
	}
	if got.Ready || got.NotReady != want.NotReady || got.Term != 7 || got.Members[0].PeerAddress != "b:2" || !reflect.DeepEqual(got.Leases, view.Status(want).Leases) {
		t.Errorf("%+v", got)
	}
	if !strings.Contains(body, `"sessions":{"total":9,"own":3,"fenced":true,"silent":[{"node":"n3","epoch":17,"ageMs":4500}]}`) {
		t.Errorf("sessions: %s", body)
	}
}
