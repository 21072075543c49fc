package health

import (
	"testing"
	"time"
)

// A leader whose disk hangs takes no heartbeats from the others, and may still have its term afterwards.
func TestOutages_AHangingLeaderAgesNoLease(t *testing.T) {
	for hang, left := range map[time.Duration]time.Duration{8 * time.Second: 11 * time.Second, time.Minute: 15 * time.Second} {
		inWorld(t, func(w *world, _, _, _ *node) {
			key := w.register(specOf(address(1)))
			time.Sleep(4 * time.Second)
			w.with(func() { w.leader = "" })
			time.Sleep(hang)
			w.with(func() { w.leader = "n1" })
			if time.Sleep(left - time.Second); w.health(key) != "up" {
				t.Errorf("%s too soon after a hang of %s", w.health(key), hang)
			}
			if time.Sleep(3 * time.Second); w.health(key) != "down" {
				t.Errorf("still %s after a hang of %s", w.health(key), hang)
			}
		})
	}
}
