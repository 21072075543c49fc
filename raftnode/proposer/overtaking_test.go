package proposer

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peermsg"
	"github.com/rollcall-io/rollcall/registry"
)

func TestOvertaking_PassesARepeatOnlyIfItIsKnownToBeFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const term = 4
		o := overtaking{window: time.Second}
		screen := func(what string, p Pending, want *registry.Error) []registry.InstanceKey {
			outcomes := make([]peermsg.Outcome, 1)
			held := o.screen(term, []Pending{p}, outcomes)
			if outcomes[0].Err != want {
				t.Errorf("%s: %v, want %v", what, outcomes[0].Err, want)
			}
			return held
		}
		held := screen("a repeat", Pending{Cmd: instance(1), repeatIn: term}, nil)
		screen("a write beside it", Pending{Cmd: instance(1)}, registry.ErrNotLeader)
		o.release(term, held)
		screen("a write after it", Pending{Cmd: instance(1)}, nil)
		screen("a repeat after that", Pending{Cmd: instance(1), repeatIn: term}, errOvertaken)
		screen("another term's", Pending{Cmd: instance(2), repeatIn: term - 1}, errOvertaken)
		time.Sleep(2 * time.Second)
		screen("a late one", Pending{Cmd: instance(2), repeatIn: term}, errOvertaken)
	})
}
