package waits

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/registry"
)

func TestGoal_OfASelectorDistrustsListsFromBeforeTheHistory(t *testing.T) {
	zone, _ := standing.Parse(standing.Selector{Terms: []string{"metadata.zone=a"}})
	g := NewGoal(&Request{Selector: &zone, Revision: 9}, &consumers.History{Service: &registry.Service{Revision: 7}})
	for revision, want := range map[uint64]consumers.Reason{6: consumers.PollDue, 7: ""} {
		var c consumers.Consumer
		c.Protocol, c.Why, c.Holds.Revision, c.Holds.At = consumers.HTTP, consumers.PollDue, revision, 1
		if got := g.lacks(&c, time.Time{}); got != want {
			t.Errorf("with revision %d: %q", revision, got)
		}
	}
}
