package checkpoint

import (
	"math"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

var noted = registry.LeaseRef{Number: 7, Grant: registry.Position{Index: 9}}

// notesOf is a list with one lease.
func notesOf(term uint64, listAge, age, given uint32) liveness.SilentNotes {
	return liveness.SilentNotes{Term: term, Age: listAge, Leases: []liveness.SilentLease{{LeaseRef: noted, Age: age, Given: given}}}
}

func TestMerge_NewestListCountsAndAnyLaterBeatWins(t *testing.T) {
	empty := func(term uint64, age uint32) liveness.SilentNotes { return liveness.SilentNotes{Term: term, Age: age} }
	other := registry.LeaseRef{Number: 7, Grant: registry.Position{Index: 10}}
	otherRenewed := liveness.SilentNotes{Term: 3, Leases: []liveness.SilentLease{{LeaseRef: other}}}
	long := liveness.SilentNotes{Term: 3, Leases: make([]liveness.SilentLease, liveness.MaxSilentLeases+1)}
	for _, row := range []struct {
		name       string
		all        []liveness.SilentNotes
		age, given time.Duration
	}{
		{"nobody knows", nil, 0, 0},
		{"one list, grown", []liveness.SilentNotes{notesOf(3, 2000, 9000, 1500)}, 11 * time.Second, 1500 * time.Millisecond},
		{"grows for as long as beats were taken", []liveness.SilentNotes{notesOf(3, 9000, 9000, 0)}, 13 * time.Second, 0},
		{"too old", []liveness.SilentNotes{notesOf(3, 10_001, 9000, 0)}, 0, 0},
		{"newer of one term", []liveness.SilentNotes{notesOf(3, 900, 9000, 0), notesOf(3, 100, 9800, 0)}, 9900 * time.Millisecond, 0},
		{"later term, though older", []liveness.SilentNotes{notesOf(3, 100, 20_000, 9000), notesOf(4, 800, 6000, 100)}, 6800 * time.Millisecond, 100 * time.Millisecond},
		{"later term without it", []liveness.SilentNotes{notesOf(3, 100, 20_000, 0), empty(4, 800)}, 0, 0},
		{"renewed on another node", []liveness.SilentNotes{notesOf(3, 100, 9000, 0), notesOf(3, 600, 0, 0)}, 0, 0},
		{"renewed on a node with an earlier term's list", []liveness.SilentNotes{notesOf(4, 100, 9000, 0), notesOf(3, 600, 0, 0)}, 0, 0},
		{"renewed too long ago", []liveness.SilentNotes{notesOf(4, 100, 9000, 0), notesOf(3, 11_000, 0, 0)}, 9100 * time.Millisecond, 0},
		{"another grant renewed", []liveness.SilentNotes{notesOf(4, 100, 9000, 0), otherRenewed}, 9100 * time.Millisecond, 0},
		{"of this very term or later", []liveness.SilentNotes{notesOf(9, 0, 9000, 0), notesOf(10, 0, 9000, 0)}, 0, 0},
		{"too long a list", []liveness.SilentNotes{long, notesOf(2, 0, 9000, 0)}, 9 * time.Second, 0},
		{"more given than old", []liveness.SilentNotes{notesOf(3, 0, 9000, 90_000)}, 9 * time.Second, 9 * time.Second},
		{"never any list", []liveness.SilentNotes{empty(0, math.MaxUint32), notesOf(3, 0, 9000, 0)}, 9 * time.Second, 0},
	} {
		got, _ := Merge(row.all, 9).Of(noted)
		if got.Age != row.age || got.GraceUsed != row.given {
			t.Errorf("%s: age %s, given %s, want %s, %s", row.name, got.Age, got.GraceUsed, row.age, row.given)
		}
	}
	if _, known := Merge([]liveness.SilentNotes{notesOf(3, 0, 9000, 0)}, 9).Of(other); known {
		t.Error("a note counts for another grant of the lease")
	}
}

func TestNotes_KeepWhatWasRenewedUntilTheNextList(t *testing.T) {
	var n Notes
	if got := n.List(time.Second); got.Age != math.MaxUint32 {
		t.Errorf("without a list: %+v", got)
	}
	list := []liveness.SilentLease{{LeaseRef: noted, Age: 10_000, Given: 300}}
	n.Set(3, list, time.Minute)
	n.Forget(registry.LeaseRef{Number: 7, Grant: registry.Position{Index: 8}}, registry.LeaseRef{Number: 8})
	n.ForgetRenewed([]registry.LeaseRef{noted}, []liveness.Verdict{liveness.BeatStale})
	got := n.List(time.Minute + 2*time.Second)
	if got.Term != 3 || got.Age != 2000 || len(got.Leases) != 1 || got.Leases[0] != list[0] {
		t.Errorf("got %+v", got)
	}
	n.ForgetRenewed([]registry.LeaseRef{noted}, []liveness.Verdict{liveness.BeatRenewed})
	if got = n.List(time.Minute); len(got.Leases) != 1 || got.Leases[0].Age != 0 {
		t.Errorf("after a beat: %+v", got)
	}
	n.Set(3, list, time.Minute)
	if got = n.List(time.Minute); got.Leases[0].Age != 10_000 {
		t.Errorf("after the next list: %+v", got)
	}
}
