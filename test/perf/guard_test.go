package perf

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// The counters that the budgets limit.
const (
	allocations = "go_memstats_mallocs_total"
	heapBytes   = "go_memstats_alloc_bytes_total"
	syncs       = `rollcall_store_seconds_count{op="append"}`
	logBytes    = "rollcall_proposer_entry_bytes_sum"
	checks      = "rollcall_raft_verify_total"
	beatBatches = "rollcall_health_batches_total"
)

// budget limits counters per request through a follower, summed over three nodes.
type budget struct {
	name         string
	request      request
	conns, count int
	limits       map[string]float64
}

// Raise a limit only together with the change that needs it, and say why in the commit.
var budgets = []budget{
	{"register alone", register, 1, 200, map[string]float64{syncs: 3, logBytes: 270}},
	{"register, 64 at once", register, 64, 5000, map[string]float64{allocations: 100, heapBytes: 14_000, syncs: 0.3}},
	{"register again", register, 8, 5000, map[string]float64{allocations: 50, syncs: 0, checks: 0}},
	{"beat", beat, 8, 10_000, map[string]float64{allocations: 12, heapBytes: 1000, syncs: 0, beatBatches: 0.05}},
	{"list", list, 8, 10_000, map[string]float64{allocations: 10, heapBytes: 800, syncs: 0}},
}

// providerBudget is for registrations over gRPC, 64 at once.
var providerBudget = budget{name: "register over gRPC", count: 40 * conns, limits: map[string]float64{allocations: 205, heapBytes: 23_000, syncs: 0.3}}

// These two are for one node. A request of drainBudget is one service, whose ten instances a rule drains and releases.
var (
	lendingBudget = budget{name: "register, lent to 64", count: 20 * conns, limits: map[string]float64{allocations: 460, heapBytes: 100_000}}
	drainBudget   = budget{name: "standing drain and end", count: 1000, limits: map[string]float64{allocations: 60, heapBytes: 8500}}
)

// guardRounds is how often a budget is measured. The median counts: it ignores a round to which
// a busy machine added timers or an election, but not a cost that most rounds have.
const guardRounds = 5

// BenchmarkGuard fails when a hot path exceeds its budget.
func BenchmarkGuard(b *testing.B) {
	c := nodes.Start(b, binary(b), 3, "--election-timeout", "2s")
	registered := 0
	for _, budget := range budgets {
		budget.check(b, c, func() {
			next := scattered(budget.count, 200)
			if budget.limits[syncs] > 0 { // only new instances reach the log
				next = between(registered, registered+budget.count)
				registered += budget.count
			}
			load(b, c.Followers()[:1], budget.conns, budget.request, next)
		})
	}
}

// BenchmarkGuardProviders does the same for registrations over gRPC.
func BenchmarkGuardProviders(b *testing.B) {
	c := startOn(b, binary(b), nodes.New(b, binary(b), 3, "--election-timeout", "2s")).Cluster
	dubbo := connectProviders(b, c.Followers()[:1], conns, providerBudget.count/conns)
	defer dubbo.close()
	providerBudget.check(b, c, func() { dubbo.register() })
}

// BenchmarkGuardRules does the same for the work that fallbacks and standing drains add to Apply.
func BenchmarkGuardRules(b *testing.B) {
	s := newDrainedSite(b, binary(b), conns)
	s.each(fallback.MaxBorrowers, func(i int) error { return s.fallBack(fmt.Sprint("borrower-", i), "lender") })
	lendingBudget.check(b, s.fleet.Cluster, func() {
		s.rate(lendingBudget.count, func(client, i int) error { return s.register(client, "lender", (client+i)%100) })
	})

	const instances = 10
	s.each(drainBudget.count*instances, func(i int) error { return s.register(i%instances, "public", i/instances) })
	drainBudget.check(b, s.fleet.Cluster, func() {
		for _, method := range []string{http.MethodPut, http.MethodDelete} {
			if err := s.send(method, "/standing-drain?select=metadata.zone=a", fmt.Sprint(`"instances":`, drainBudget.count*instances)); err != nil {
				b.Fatal(err)
			}
		}
	})
}

func (g budget) check(b *testing.B, c *nodes.Cluster, round func()) {
	medians := g.measure(b, c, round)
	for _, series := range slices.Sorted(maps.Keys(medians)) {
		got, limit := medians[series], g.limits[series]
		fmt.Printf("%-22s %-42s %10.3f of %g\n", g.name, series, got, limit)
		if got > limit {
			b.Errorf("%s: %s is %.3f per request, the budget is %g", g.name, series, got, limit)
		}
	}
}

// measure returns the median counts per request.
func (g budget) measure(b *testing.B, c *nodes.Cluster, round func()) map[string]float64 {
	rounds, before := map[string]turns.Series{}, map[string]float64{}
	order := slices.Sorted(maps.Keys(g.limits)) // a scrape allocates, so the order matters
	for range guardRounds {
		for _, series := range slices.Backward(order) {
			before[series] = total(b, series, c.Nodes()...)
		}
		round()
		for _, series := range order {
			rounds[series] = append(rounds[series], (total(b, series, c.Nodes()...)-before[series])/float64(g.count))
		}
	}
	medians := map[string]float64{}
	for series, counts := range rounds {
		medians[series] = counts.Median()
	}
	return medians
}
