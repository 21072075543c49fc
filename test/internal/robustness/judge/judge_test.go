package judge

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/internal/linear"
)

const s = time.Second

// at is a request that takes from second to second+1.
func at(second time.Duration, kind linear.Kind, key string, value int, outcome Outcome) Request {
	return Request{Key: key, Kind: kind, Value: value, Call: second * s, Return: (second + 1) * s, Outcome: outcome}
}

func entry(second time.Duration, key string, value int) Request {
	return at(second, linear.Register, key, value, OK)
}

func checkpoint(second time.Duration, state State) Checkpoint {
	return Checkpoint{
		Call: second * s, Return: (second + 1) * s, State: state,
		Lists: map[string]State{"n1": state}, Watched: map[string]State{"w": state}, Digests: map[string]string{"n1": "d", "n2": "d"},
	}
}

// good has a backup after second 10, a restore from 20 to 30, and checkpoints at 10, 40 and 60.
func good() Record {
	return Record{
		Entries: []Request{
			entry(1, "saved", 1), entry(12, "witness", 2), entry(21, "replaced", 3), entry(25, "outlives", 4),
			entry(32, "after", 5), entry(50, "late", 6),
			at(52, linear.Register, "refused", 7, Refused), at(54, linear.Register, "unknown", 8, Unknown),
		},
		Requests: []Request{
			entry(1, "x", 11), entry(12, "x", 12), at(14, linear.Read, "x", 12, OK), at(33, linear.Read, "x", 11, OK),
		},
		Restores: []Restore{{Call: 20 * s, Return: 30 * s, Outcome: OK, Backup: State{"saved": 1, "x": 11}, Witness: "witness"}},
		Checkpoints: []Checkpoint{
			checkpoint(10, State{"saved": 1, "x": 11}),
			checkpoint(40, State{"saved": 1, "x": 11, "outlives": 4, "after": 5}),
			checkpoint(60, State{"saved": 1, "x": 11, "outlives": 4, "after": 5, "late": 6}),
		},
		Probes:    []Probe{{Node: "n1", Took: s, Limit: 4 * s}},
		Indexes:   map[string][]uint64{"w": {3, 3, 9, 1_000_000_000}},
		Cluster:   "old",
		Sightings: []Sighting{{Node: "n1", Cluster: "old"}},
	}
}

// listed changes an instance in the checkpoints from the first on; value 0 removes it.
func listed(r *Record, first int, key string, value int) {
	for _, c := range r.Checkpoints[first:] {
		if c.State[key] = value; value == 0 {
			delete(c.State, key)
		}
	}
}

// notRestored makes the record that of a restore without effect.
func notRestored(r *Record, outcome Outcome) {
	r.Restores[0].Outcome, r.Requests[3].Value = outcome, 12
	listed(r, 1, "witness", 2)
	listed(r, 1, "replaced", 3)
	listed(r, 1, "x", 12)
}

// founds has n1 start empty at second 40, wait until 45, and found a cluster.
func founds(r *Record, partitions ...Span) {
	r.Waits, r.Partitions = []Span{{"n1", 40 * s, 45 * s}}, partitions
	r.Sightings = append(r.Sightings, Sighting{"n1", "new", 46 * s}, Sighting{"n2", "new", 47 * s})
}

func TestJudge(t *testing.T) {
	more := func(r *Record, q ...Request) { r.Requests = append(r.Requests, q...) }
	for _, c := range []struct {
		name   string
		change func(*Record)
		want   []Class
		lost   int
	}{
		{"nothing wrong", func(*Record) {}, nil, 0},
		{"unknown write happened", func(r *Record) { listed(r, 2, "unknown", 8) }, nil, 0},
		{"unknown restore happened", func(r *Record) { r.Restores[0].Outcome = Unknown }, nil, 0},
		{"unknown restore did not happen", func(r *Record) { notRestored(r, Unknown) }, nil, 0},
		{"refused restore did not happen", func(r *Record) { notRestored(r, Refused) }, nil, 0},
		{"unknown write takes effect late", func(r *Record) {
			more(r, at(42, linear.Register, "x", 13, Unknown), at(45, linear.Read, "x", 11, OK))
			listed(r, 2, "x", 13)
		}, nil, 0},
		{"unknown deregistration happened", func(r *Record) {
			more(r, at(42, linear.Deregister, "x", 0, Unknown))
			listed(r, 2, "x", 0)
		}, nil, 0},

		{"acknowledged entry is gone", func(r *Record) { listed(r, 2, "late", 0) }, []Class{LostWrite}, 1},
		{"listed entry is gone", func(r *Record) { listed(r, 2, "outlives", 0) }, []Class{LostWrite}, 1},
		{"restore drops an entry of the backup", func(r *Record) { listed(r, 1, "saved", 0) }, []Class{LostWrite}, 1},
		{"entry after the restore is gone", func(r *Record) { listed(r, 1, "after", 0) }, []Class{LostWrite}, 1},
		{"restore has no single moment", func(r *Record) { r.Entries = append(r.Entries, entry(28, "gone", 9)) }, []Class{LostWrite}, 1},
		{"bulk is gone", func(r *Record) { r.Checkpoints[1].MissingBulk, r.Checkpoints[2].MissingBulk = 3, 3 }, []Class{LostWrite}, 3},
		{"unknown restore happens after its checkpoint", func(r *Record) {
			notRestored(r, Unknown)
			r.Checkpoints[2] = checkpoint(60, maps.Clone(r.Restores[0].Backup))
		}, []Class{LostWrite, NotLinearizable}, 5},
		{"unknown restore happened in part", func(r *Record) {
			r.Restores[0].Outcome, r.Requests[3].Value = Unknown, 12
			listed(r, 1, "x", 12)
		}, []Class{NotLinearizable}, 0},
		{"confirmed restore did not happen", func(r *Record) { notRestored(r, OK) }, []Class{NotLinearizable}, 0},
		{"refused restore happened", func(r *Record) { r.Restores[0].Outcome = Refused }, []Class{NotLinearizable}, 0},
		{"replaced entry comes back", func(r *Record) { listed(r, 2, "witness", 2) }, []Class{NotLinearizable}, 0},
		{"refused entry is listed", func(r *Record) { listed(r, 2, "refused", 7) }, []Class{NotLinearizable}, 0},
		{"stale read", func(r *Record) { r.Requests[2].Value = 11 }, []Class{NotLinearizable}, 0},
		{"read from before the restore", func(r *Record) { r.Requests[3].Value = 12 }, []Class{NotLinearizable}, 0},
		{"refused write is read", func(r *Record) { r.Requests[1].Outcome = Refused }, []Class{NotLinearizable}, 0},
		{"reads go back", func(r *Record) {
			more(r, at(42, linear.Register, "x", 13, Unknown), at(45, linear.Read, "x", 13, OK))
		}, []Class{NotLinearizable}, 0},

		{"watcher misses an instance", func(r *Record) { r.Checkpoints[0].Watched["w"] = State{"x": 11} }, []Class{BrokenWatch}, 0},
		{"watcher keeps an instance", func(r *Record) { r.Checkpoints[0].Watched["w"] = r.Checkpoints[1].State }, []Class{BrokenWatch}, 0},
		{"index goes back", func(r *Record) { r.Indexes["w"] = []uint64{3, 9, 8} }, []Class{BrokenWatch}, 0},
		{"member lists another value", func(r *Record) { r.Checkpoints[0].Lists["n1"] = State{"saved": 1, "x": 12} }, []Class{Diverged}, 0},
		{"digests differ", func(r *Record) { r.Checkpoints[0].Digests["n2"] = "e" }, []Class{Diverged}, 0},
		{"no digests", func(r *Record) { r.Checkpoints[0].Digests = map[string]string{"n1": "", "n2": ""} }, []Class{Diverged}, 0},
		{"ready node takes no write", func(r *Record) { r.Probes[0].Took = 6 * s }, []Class{Unavailable}, 0},
		{"crash", func(r *Record) { r.Problems = []string{"n1 ended"} }, []Class{Problem}, 0},
		{"nothing was checked", func(r *Record) { *r = Record{} }, []Class{Problem}, 0},

		{"second cluster", func(r *Record) { founds(r) }, []Class{SecondCluster}, 0},
		{"partition ends during the wait", func(r *Record) { founds(r, Span{"n1", 39 * s, 43 * s}) }, []Class{SecondCluster}, 0},
		{"partition begins during the wait", func(r *Record) { founds(r, Span{"n1", 42 * s, 50 * s}) }, []Class{SecondCluster}, 0},
		{"partition of another node", func(r *Record) { founds(r, Span{"n2", 39 * s, 50 * s}) }, []Class{SecondCluster}, 0},
		{"partition covers the wait", func(r *Record) { founds(r, Span{"n1", 39 * s, 50 * s}) }, []Class{RemainingCase}, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := good()
			c.change(&r)
			v := Judge(r)
			var got []Class
			for _, f := range v.Findings {
				got = append(got, f.Class)
			}
			if !slices.Equal(slices.Compact(got), c.want) || v.Lost != c.lost {
				t.Errorf("%d lost and %v, want %d and %v", v.Lost, v.Findings, c.lost, c.want)
			}
			if want := len(c.want) > 0 && c.want[0] != RemainingCase; v.Failed() != want {
				t.Errorf("failed is %t, want %t", v.Failed(), want)
			}
		})
	}
}

func TestJudge_CountsAcknowledgedWritesOnly(t *testing.T) {
	if got := Judge(good()).Acknowledged; got != 8 {
		t.Errorf("%d acknowledged writes, want 8", got)
	}
}
