package lease

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/health/checkpoint"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

var noted = registry.LeaseRef{Number: 7, Grant: registry.Position{Index: 9}}

func TestSilence_GraceAddsUpUntilABeat(t *testing.T) {
	now := time.Minute
	known := checkpoint.Merge([]liveness.SilentNotes{{
		Term: 3, Leases: []liveness.SilentLease{{LeaseRef: noted, Age: 9000, Given: 3000}},
	}}, 9)
	table := NewTable(Options{
		Clock: NewClock(func() time.Duration { return now }), Restored: known, Recover: func(registry.LeaseRef) {},
	})
	var told []registry.LeaseRef
	table.renewed = func(ref registry.LeaseRef) { told = append(told, ref) }
	grant := func(ref registry.LeaseRef) {
		table.LeaseGranted(registry.Lease{LeaseRef: ref, Timeouts: registry.DefaultTimeouts(), Healthy: true})
	}
	unseen := registry.LeaseRef{Number: 8, Grant: noted.Grant}
	grant(noted)
	grant(unseen)
	table.Complete()
	list := func() []liveness.SilentLease {
		var f Findings
		table.Scan(now, &f)
		return table.Expiring(append(f.Candidates, f.Sample...), now)
	}
	now += 2 * time.Second
	got := list()
	want := []liveness.SilentLease{{LeaseRef: noted, Age: 11_000, Given: 5000}, {LeaseRef: unseen, Age: 2000, Given: 2000}}
	if len(got) != 2 || got[0] != want[0] || got[1] != want[1] {
		t.Fatalf("got %+v, want %+v", got, want)
	}
	for range 2 {
		table.Beat(noted, now)
	}
	table.Renew(unseen, now)
	if len(told) != 2 || told[0] != noted || told[1] != unseen {
		t.Errorf("told of %v, want each once", told)
	}
	now += 5 * time.Second
	if got = list(); len(got) != 0 {
		t.Errorf("listed within an interval of a beat: %+v", got)
	}
	now += time.Second
	if got = list(); len(got) != 2 || got[0].Age != 6000 || got[0].Given != 0 {
		t.Errorf("after a beat and a new silence: %+v", got)
	}
}

func TestRace_BeatBesideTheListIsTold(t *testing.T) {
	table, ref, at, _ := dueTable(8 * time.Second)
	told := 0
	table.renewed = func(registry.LeaseRef) { told++ }
	s := table.slots.at(ref.Number)
	for round := range raceRounds {
		s.seen.Store(int64(at - 8*time.Second))
		told = 0
		var list []liveness.SilentLease
		together(round,
			func() { table.Beat(ref, at) },
			func() { list = table.Expiring([]uint32{ref.Number}, at) },
		)
		if len(list) != told {
			t.Fatalf("listed %d times and told off %d times", len(list), told)
		}
	}
}

func TestFindings_SampleTakesEverybodyInTurn(t *testing.T) {
	var f Findings
	const n = 20 * liveness.MaxSilentLeases
	high := 0
	for range 20 {
		f.reset(0)
		for i := range uint32(n) {
			f.sample(i)
		}
		if len(f.Sample) != liveness.MaxSilentLeases || f.unseen != n {
			t.Fatalf("%d of %d drawn, want %d", len(f.Sample), f.unseen, liveness.MaxSilentLeases)
		}
		for _, number := range f.Sample {
			if number >= n/2 {
				high++
			}
		}
	}
	if share := float64(high) / (20 * liveness.MaxSilentLeases); share < 0.45 || share > 0.55 {
		t.Errorf("%.2f of those drawn have a high number, want half", share)
	}
}

func TestExpiry_ScanAtExactlyTheTimeout(t *testing.T) {
	now := time.Duration(0)
	table := newTable(func() time.Duration { return now }, func(registry.LeaseRef) {})
	table.Complete()
	now = time.Hour // long after the take-over
	table.LeaseGranted(registry.Lease{
		LeaseRef: registry.LeaseRef{Number: 1, Grant: registry.Position{Index: 1}},
		Timeouts: registry.DefaultTimeouts(), Healthy: true,
	})
	for _, row := range []struct {
		age           time.Duration
		flips, evicts int
	}{
		{15 * time.Second, 0, 0}, {15*time.Second + 1, 1, 0}, {15*time.Second + time.Millisecond, 1, 0},
		{30 * time.Second, 1, 0}, {30*time.Second + 1, 0, 1},
	} {
		var f Findings
		table.Scan(now+row.age, &f)
		if len(f.Flips) != row.flips || len(f.Evicts) != row.evicts {
			t.Errorf("at %s: %d flips, %d evictions, want %d, %d", row.age, len(f.Flips), len(f.Evicts), row.flips, row.evicts)
		}
	}
}

func TestAges_OfLeasesInForce(t *testing.T) {
	now := time.Minute
	table := NewTable(Options{Clock: NewClock(func() time.Duration { return now }), Recover: func(registry.LeaseRef) {}})
	table.LeaseGranted(registry.Lease{LeaseRef: noted, Timeouts: registry.DefaultTimeouts(), Healthy: true})
	table.Complete()
	now += 3 * time.Second
	stale := noted
	stale.Grant.Index++
	refs := []registry.LeaseRef{noted, stale, {Number: 1 << 20}, {Number: 6}}
	if got := Ages(table, refs, now); got[0] != 3*time.Second || got[1] >= 0 || got[2] >= 0 || got[3] >= 0 {
		t.Errorf("ages %v", got)
	}
	table.Beat(noted, now)
	if got := Ages(table, refs[:1], now+time.Second); got[0] != time.Second {
		t.Errorf("a second after a beat: %v", got)
	}
	table.LeaseReleased(noted)
	if got := Ages(table, refs[:1], now); got[0] >= 0 {
		t.Errorf("a lease that was released: %v", got)
	}
}

func TestUnheard_HoldsFromAnExtensionByTheLeaderToTheNextHeartbeat(t *testing.T) {
	now := time.Minute
	table := NewTable(Options{Clock: NewClock(func() time.Duration { return now }), Recover: func(registry.LeaseRef) {}})
	grant := func() {
		table.LeaseGranted(registry.Lease{LeaseRef: noted, Timeouts: registry.DefaultTimeouts(), Healthy: true})
	}
	beat := func() { table.Beat(noted, table.Now()) }
	for _, step := range []struct {
		name    string
		do      func()
		unheard bool
	}{
		{"take-over", func() { grant(); table.Complete() }, true},
		{"heartbeat", beat, false},
		{"restart", table.Restart, true},
		{"heartbeat", beat, false},
		{"restore", func() { table.LeasesReset(); grant() }, true},
		{"scan", func() { table.Scan(table.Now(), &Findings{}) }, true},
		{"registration", grant, false},
	} {
		now += time.Second
		step.do()
		if got := table.Unheard(noted); got != step.unheard {
			t.Errorf("after the %s: unheard is %t", step.name, got)
		}
	}
}
