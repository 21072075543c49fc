package health

import (
	"fmt"
	"testing"
	"time"
)

func TestOutages_TheDeadLeaveAndTheLivingStay(t *testing.T) {
	inWorld(t, func(w *world, _, _, _ *node) {
		dead, living := w.register(specOf(address(1))), w.register(specOf(address(2)))
		defer w.beating(5*time.Second, living)()
		for i, want := range []string{"up", "down", "down", "gone"} {
			time.Sleep(9 * time.Second)
			if got := w.health(dead); got != want {
				t.Errorf("%s after %d terms of 9 s, want %s", got, i+1, want)
			}
			w.kill()
			time.Sleep(time.Minute)
			w.elect(fmt.Sprintf("n%d", (i+1)%3+1))
		}
		if got := w.commands(); len(got) != 2 || w.health(living) != "up" {
			t.Errorf("the living instance is %s after %+v", w.health(living), got)
		}
	})
}

func TestOutages_EachLeavesTimeForAHeartbeat(t *testing.T) {
	inWorld(t, func(w *world, _, _, _ *node) {
		key := w.register(specOf(address(1)))
		time.Sleep(14 * time.Second)
		for i := range 5 {
			w.kill()
			time.Sleep(11 * time.Second)
			w.elect(fmt.Sprintf("n%d", (i+1)%3+1))
			if time.Sleep(6900 * time.Millisecond); w.health(key) != "up" {
				t.Fatalf("%s after outage %d", w.health(key), i+1)
			}
		}
	})
}

// A leader whose disk hangs takes no heartbeats from the others, and may still have its term afterwards.
func TestOutages_AHangingLeaderAgesNoLease(t *testing.T) {
	inWorld(t, func(w *world, _, _, _ *node) {
		key := w.register(specOf(address(1)))
		time.Sleep(4 * time.Second)
		w.with(func() { w.leader = "" })
		time.Sleep(time.Minute)
		w.with(func() { w.leader = "n1" })
		if time.Sleep(10 * time.Second); w.health(key) != "up" {
			t.Errorf("%s after 14 s with a leader", w.health(key))
		}
		if time.Sleep(3 * time.Second); w.health(key) != "down" {
			t.Errorf("%s after 17 s with a leader", w.health(key))
		}
	})
}
