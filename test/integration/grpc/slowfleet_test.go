package grpc

import (
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

// The fleet needs twice as long as the longest fixed grace, and two of its clients have died meanwhile.
func TestRestartOfAllNodes_ASlowFleetReturnsWhole(t *testing.T) {
	const living, dead, gap = 18, 2, 10 * time.Second
	inShop(t, 3, func(t *testing.T, s *shop) {
		members := s.Members()
		start := func(i int) {
			client := connect(t, address(members[i%len(members)]), nil)
			publish(t, client, "orders", simclient.Instance{IP: fmt.Sprint("10.0.1.", i), Port: 80})
		}
		expectListed := func(when string, want int) {
			t.Helper()
			for _, m := range members {
				if got := len(shown(m, "orders")); got != want {
					t.Fatalf("%s: %s lists %d instances, want %d", when, m.ID, got, want)
				}
			}
		}
		for i := range living + dead {
			start(i)
		}
		for _, m := range members {
			m.Kill()
		}
		s.startAgain(members...)
		for i := range living {
			time.Sleep(gap)
			expectListed(fmt.Sprint("before return ", i+1), living+dead)
			start(i)
		}
		s.expect("not done 0/0 the clients of a lost or restarted node are still reconnecting")
		time.Sleep(33 * time.Second)
		expectListed("after the last return", living)
		s.expect("done 0/0")
	})
}
