package grpc

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestFailover_HealthySitesHaveNoProblem(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		// look has a consumer poll each site twice a second, and counts the problems that its nodes report meanwhile.
		look := func(d time.Duration, stopped any) (problems int) {
			for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second / 2) {
				for _, s := range []*site{east, west} {
					for _, m := range s.Members() {
						if m == stopped || m.Node.Raft().Ready() != nil {
							continue
						}
						m.Must(t, http.MethodGet, "/nacos/v1/ns/instance/list", "serviceName=shop&app=web")
						found := native[apiv1.Problems](t, m, http.MethodGet, "/problems", "")
						problems += found.Total + len(found.Mirrors)
					}
				}
			}
			return problems
		}
		calm := func(step string, d time.Duration, stopped any) {
			if n := look(d, stopped); n > 0 {
				t.Fatalf("%s: %d problems", step, n)
			}
		}
		west.runs("10.1.0.1", "10.1.0.2")
		calm("at the start", 2*time.Second, nil)
		for _, s := range []*site{east, west} {
			for host := 1; host <= 2; host++ { // drain both first, so that the site fails over
				s.change(fmt.Sprintf("PUT /override?service=shop&ip=10.%d.0.%d&port=80", s.number, host), `{"enabled":false}`)
				calm("a drain", time.Second, nil)
			}
			for host := 1; host <= 2; host++ {
				s.via.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", fmt.Sprintf("serviceName=shop&ip=10.%d.0.%d&port=80", s.number, host))
				calm("a stop", time.Second, nil)
				s.runs(fmt.Sprintf("10.%d.1.%d", s.number, host))
				calm("a start", time.Second, nil)
			}
			for _, m := range s.Members() {
				m.Stop()
				calm("a node is down", 3*time.Second, m)
				m.Start()
				calm("a node returns", 2*time.Second, nil)
				s.WaitReady()
			}
		}
		east.change("DELETE /fallback?namespace=public", "")
		if look(time.Second, nil) == 0 {
			t.Error("no problem without a fallback either")
		}
	})
}
