package proposer

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Groups are used again. An outcome that comes after its caller gave up must not reach the next one.
func TestSubmit_LateOutcomeReachesNoOtherCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(limits, 4)
		go q.Run(t.Context(), func(items []*Item) func() {
			n := uint64(items[0].Encoded[0])
			took := time.Second / 2
			if n%3 == 0 {
				took = 5 * time.Second / 4 // ends while the next caller waits
			}
			return func() {
				time.Sleep(took)
				q.Finish(items, func(int) peermsg.Outcome { return peermsg.Outcome{Result: command.Result{Index: n}} })
			}
		})
		for n := range uint64(50) {
			o := q.submitOne(t.Context(), Client, Pending{Encoded: []byte{byte(n)}, Deadline: time.Now().Add(time.Second)})
			if late := n%3 == 0; late != (o.Err != nil) || !late && o.Result.Index != n {
				t.Errorf("command %d: %+v", n, o)
			}
		}
	})
}

func TestSubmit_KeyIsBusyMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(limits, 1)
		go q.submitOne(t.Context(), Client, Pending{Cmd: instance(1)})
		synctest.Wait()
		if key, _ := command.KeyOf(instance(1)); !q.Busy(key) {
			t.Error("the key of a queued command is not busy")
		}
	})
}
