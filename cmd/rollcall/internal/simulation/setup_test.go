package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/server"
)

// Faults, operations and the clients' changes last for active. The rest lets the slowest SDK come back.
const active, rest = 2 * time.Minute, time.Minute

// setup is what a seed chooses for the whole run.
type setup struct {
	size, spares int // nodes at first, and those that may be added
	first        int // the index of the first node
	latency      time.Duration
	faults       []fault
	operations   []operation
	traffic      []traffic
	namespace    string // of most applications
	// longFault makes the first fault last for most of the run.
	longFault bool
	settings
}

// settings are those of the nodes.
type settings struct {
	logStore                      string
	snapshotInterval              time.Duration
	snapshotEntries, trailingLogs uint64
	sessionTTL, pauseLimit        time.Duration
	staleRestartWindow            time.Duration
	// heldLevel, unless 0, is the feature level until the nodes have been restarted in turn.
	heldLevel  uint32
	smallShare bool
	fastPath   bool
}

// newSetup leaves out about two thirds of the kinds of fault and operation. The others then come often
// enough to meet each other.
func newSetup(r *rand.Rand) setup {
	d := server.DefaultOptions()
	s := setup{size: pick(r, 1, 3, 3, 3, 3, 3, 3, 3, 3, 5), latency: between(r, 200*time.Microsecond, 5*time.Millisecond), settings: settings{
		logStore: pick(r, "wal", "wal", "wal", "bolt"), snapshotInterval: d.SnapshotInterval, snapshotEntries: d.SnapshotEntries, trailingLogs: d.TrailingLogs,
		sessionTTL: pick(r, d.SessionTTL, d.SessionTTL, 45*time.Second), pauseLimit: pick(r, d.ClientPauseLimit, d.ClientPauseLimit, 20*time.Second),
		staleRestartWindow: pick(r, d.StaleRestartWindow, d.StaleRestartWindow, 0), heldLevel: anyHeldLevel(r), fastPath: r.IntN(4) > 0,
	}}
	if r.IntN(4) > 0 { // a node that was away for seconds then needs a snapshot
		s.snapshotInterval, s.snapshotEntries, s.trailingLogs = between(r, 2*time.Second, 8*time.Second), 10+r.Uint64N(30), 16+r.Uint64N(16)
	}
	restarts := r.IntN(4) > 0 // after a kill, no wait succeeds for 90 s
	for len(s.faults) < 2 {
		s.faults = nil
		for _, f := range faults {
			if (s.size > 1 || !f.betweenNodes) && (restarts || !f.restarts) && r.IntN(3) == 0 {
				s.faults, s.smallShare = append(s.faults, f), s.smallShare || f.fillsShare
			}
		}
	}
	for _, o := range operations {
		if s.size >= o.leastSize && (restarts || o.keepsNodes) && r.IntN(3) == 0 {
			s.operations = append(s.operations, o)
			if o.adds {
				s.spares = 1
			}
		}
	}
	for _, t := range traffics {
		if r.IntN(3) == 0 {
			s.traffic = append(s.traffic, t)
		}
	}
	if s.has(withNamespaces) {
		s.namespace = pick(r, "", otherNamespace)
	}
	if i := slices.IndexFunc(s.faults, func(f fault) bool { return f.outrunsLog }); i >= 0 {
		s.snapshotInterval, s.snapshotEntries, s.trailingLogs = time.Second, outrunEntries, 16
		s.faults = append(s.faults, s.faults[i], s.faults[i])
	}
	if s.heldLevel != 0 && restarts {
		s.operations = withUpgrades(s.operations)
	}
	s.longFault = r.IntN(12) == 0
	return s
}

func (s setup) restores() bool {
	return slices.ContainsFunc(s.operations, func(o operation) bool { return o.name == restoring })
}

// memory is how long a wait counts on a member or a consumer that it no longer hears of.
func (s settings) memory() time.Duration { return s.sessionTTL + pythonGrace }

func (s settings) apply(o *server.Options) {
	o.LogStore, o.SnapshotInterval, o.SnapshotEntries, o.TrailingLogs = s.logStore, s.snapshotInterval, s.snapshotEntries, s.trailingLogs
	o.SessionTTL, o.ClientPauseLimit, o.StaleRestartWindow = s.sessionTTL, s.pauseLimit, s.staleRestartWindow
	o.MaxFeatureLevel, o.HTTPFastPath = s.heldLevel, s.fastPath
	if s.smallShare {
		o.RequestMemory, o.SubscriptionMemory = "8MiB", "1MiB"
	}
}

func (s setup) String() string {
	return fmt.Sprintf("%d nodes, latency %v, %s store, a snapshot every %v and %d entries with %d kept, session TTL %v, pause limit %v, "+
		"stale restart window %v, held level %d, small shares %t, fast path %t, traffic %q", s.size, s.latency, s.logStore, s.snapshotInterval, s.snapshotEntries,
		s.trailingLogs, s.sessionTTL, s.pauseLimit, s.staleRestartWindow, s.heldLevel, s.smallShare, s.fastPath, s.traffic)
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func between(r *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(r.Int64N(int64(most-least)))).Truncate(time.Microsecond)
}

// branch is a source of its own for another goroutine.
func branch(r *rand.Rand) *rand.Rand { return rand.New(rand.NewPCG(r.Uint64(), r.Uint64())) }
