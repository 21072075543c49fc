package health

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

func TestBeat_OfAListedLeaseIsAnsweredWhenOthersKnow(t *testing.T) {
	inWorld(t, func(w *world, n1, n2, _ *node) {
		key := w.register(specOf(address(1)))
		time.Sleep(8 * time.Second)
		if !n2.notesSilent() {
			t.Fatal("another node does not note the lease as silent before its beat")
		}
		for _, row := range []struct {
			link, want time.Duration
		}{{50 * time.Millisecond, 50 * time.Millisecond}, {0, 0}, {time.Minute, 0}} {
			w.with(func() { w.tellTime = row.link })
			began := time.Now()
			n1.beat(key)
			if took := time.Since(began); took != row.want {
				t.Errorf("answered after %s, want %s", took, row.want)
			}
		}
		if n2.notesSilent() { // told of the beat, or given a list of after it
			t.Errorf("another node still notes %+v", n2.monitor.Silent())
		}
		time.Sleep(8 * time.Second) // listed again
		began := time.Now()
		n1.beat(key)
		if took := time.Since(began); took != checkpoint.BroadcastTimeout {
			t.Errorf("answered after %s while the others don't answer, want %s", took, checkpoint.BroadcastTimeout)
		}
	})
}

// notesSilent tells whether the node notes a lease that was not renewed since.
func (n *node) notesSilent() bool {
	return slices.ContainsFunc(n.monitor.Silent().Leases, func(l liveness.SilentLease) bool { return l.Age > 0 })
}
