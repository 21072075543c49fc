package schedules

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/rollcall-io/rollcall/raftnode/store"
)

// length is the virtual time for which a schedule writes under faults.
const length = 30 * time.Second

// setup is what a seed chooses for the whole cluster. Snapshots are frequent and the log behind them is
// short, so that a node which was away for seconds needs a snapshot.
type setup struct {
	store                         store.Backend
	latency, snapshotInterval     time.Duration
	snapshotEntries, trailingLogs uint64
}

func (s setup) String() string {
	return fmt.Sprintf("%s store, latency %v, a snapshot every %v and %d entries, %d entries kept",
		s.store, s.latency, s.snapshotInterval, s.snapshotEntries, s.trailingLogs)
}

// fault is something that happens to a victim, or between it and another node. It lasts until the next repair.
type fault struct {
	name   string
	inject func(c *cluster, victim, other *member)
}

var faults = []fault{
	{"kill", func(c *cluster, victim, _ *member) { c.kill(victim) }},
	{"stop", func(c *cluster, victim, _ *member) { c.stop(victim) }},
	{"kill all", onAll((*cluster).kill)},
	{"stop all", onAll((*cluster).stop)},
	{"isolate", onLinks(link{silent: true}, from, to)},
	{"drop what it sends", onLinks(link{silent: true}, from)},
	{"drop what it is sent", onLinks(link{silent: true}, to)},
	{"refuse its connections", onLinks(link{refusing: true}, from, to)},
	{"refuse connections to it", onLinks(link{refusing: true}, to)},
	{"cut one link", onLinks(link{silent: true}, fromTo, toFrom)},
	{"cut one direction", onLinks(link{silent: true}, fromTo)},
	{"delay by 150 ms", onLinks(link{delay: 150 * time.Millisecond}, from, to)},
	{"delay what it sends by 800 ms", onLinks(link{delay: 800 * time.Millisecond}, from)},
	{"reset all connections", func(c *cluster, _, _ *member) { c.network.reset(func(route) bool { return true }) }},
}

func onAll(end func(*cluster, *member)) func(*cluster, *member, *member) {
	return func(c *cluster, _, _ *member) {
		for i := range c.members {
			end(c, &c.members[i])
		}
	}
}

// selector tells whether a fault hits a route. hit leads from the victim to the other node.
type selector func(r, hit route) bool

func from(r, hit route) bool   { return r.from == hit.from }
func to(r, hit route) bool     { return r.to == hit.from }
func fromTo(r, hit route) bool { return r == hit }
func toFrom(r, hit route) bool { return r == hit.back() }

func onLinks(l link, selectors ...selector) func(*cluster, *member, *member) {
	return func(c *cluster, victim, other *member) {
		hit := route{victim.opts.PeerAddr, other.opts.PeerAddr}
		for _, a := range victim.opts.Join {
			for _, b := range victim.opts.Join {
				for _, selects := range selectors {
					if r := (route{a, b}); a != b && selects(r, hit) {
						c.network.set(l, r)
					}
				}
			}
		}
	}
}

// step is a fault, or without one the repair of all faults.
type step struct {
	at    time.Duration
	fault *fault
	// victim counts from the leader of the moment, so 0 is the leader. other counts from the victim.
	victim, other int
	// headStart is how long before the fault a burst of writes begins.
	headStart time.Duration
}

// plan makes the schedule of a seed: rounds of up to three overlapping faults, each round with a repair.
func plan(seed uint64) (setup, []step) {
	r := rand.New(rand.NewPCG(seed, 0))
	s := setup{
		store:   []store.Backend{store.WAL, store.WAL, store.WAL, store.Bolt}[seed%4],
		latency: between(r, 200*time.Microsecond, 5*time.Millisecond), snapshotInterval: between(r, time.Second, 4*time.Second),
		snapshotEntries: 10 + r.Uint64N(50), trailingLogs: 1 + r.Uint64N(40),
	}
	var steps []step
	var deck []int // no kind of fault comes again before all have come
	for at := between(r, 0, time.Second); at < length; at += between(r, 50*time.Millisecond, 2500*time.Millisecond) {
		for n := []int{1, 1, 1, 2, 2, 3}[r.IntN(6)]; n > 0 && at < length; n-- {
			if len(deck) == 0 {
				deck = r.Perm(len(faults))
			}
			steps = append(steps, step{
				at: at, fault: &faults[deck[0]], victim: []int{0, 0, 0, 1, 2}[r.IntN(5)], other: 1 + r.IntN(size-1),
				headStart: between(r, 0, 5*s.latency),
			})
			deck, at = deck[1:], min(at+between(r, 50*time.Millisecond, 3500*time.Millisecond), length)
		}
		steps = append(steps, step{at: at})
	}
	return s, steps
}

func between(r *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(r.Int64N(int64(most-least)))).Truncate(time.Microsecond)
}
