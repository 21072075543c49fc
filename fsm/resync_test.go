package fsm

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// A follower that has fallen behind gets its changes in a snapshot, and no later entry need name their services.
func TestFeed_EverySnapshotIntoAStateInUseAsksForAResync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		leader, follower, h := newNode(t), newNode(t), &hearer{}
		follower.Listen(h)
		leader.ok(register("orders", "10.0.0.1", 80))
		follower.ok(register("orders", "10.0.0.1", 80))
		synctest.Wait()
		for _, ip := range []string{"10.0.0.2", "10.0.0.3"} {
			before := len(h.heard())
			leader.ok(register("orders", ip, 80))
			load(t, follower.FSM, save(t, leader.FSM))
			synctest.Wait()
			if tasks := h.heard()[before:]; !slices.ContainsFunc(tasks, func(task notify.ChangeTask) bool {
				return task.Kind == notify.TaskResync && task.Revision == leader.Applied()
			}) {
				t.Errorf("the snapshot with %s brought %+v, want a resync at %d", ip, tasks, leader.Applied())
			}
		}
	})
}
