package grpc

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

// A member that was cut off learns late of another's new disk, and took that for the time of the restart.
func TestWait_CountsFromWhenAMemberWithANewDiskServes(t *testing.T) {
	inShop(t, 5, func(t *testing.T, s *shop) {
		time.Sleep(5 * time.Second)
		late, replaced := s.Followers()[0], s.Followers()[1]
		s.Isolate(late, cluster.Fault{Reset: true})
		replaced.Stop()
		replaced.Wipe()
		replaced.Start()
		time.Sleep(40 * time.Second)
		s.Heal()
		time.Sleep(40 * time.Second)
		s.wait("0s", "", "waiting 0/0")
		s.wait("25s", "", "done 0/0")
	})
}
