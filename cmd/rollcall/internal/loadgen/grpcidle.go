package loadgen

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// Cost is what an idle gRPC fleet costs all nodes together, by their own metrics.
type Cost struct {
	// LiveKiB is the growth of live heap and stacks for each connection, its replicated session
	// and instance included. It is exact when the rest lasts exactAfter or longer.
	LiveKiB float64 `json:"liveKiBPerConnection"`
	// ResidentKiB is the growth of resident memory for each connection, garbage included.
	ResidentKiB float64 `json:"residentKiBPerConnection"`
	// CPUPercent is of one core, and includes the clients' health checks.
	CPUPercent float64 `json:"cpuPercent"`
	// RenewalPercent is the time spent on session renewals. It includes their round trips, so it
	// is an upper bound of their CPU.
	RenewalPercent float64 `json:"renewalPercent"`
	// DigestChecks is the number of log entries that compared the replicas. The leader writes one
	// within a minute after any change, so one follows the fleet's registrations.
	DigestChecks int `json:"digestChecks"`
	// OtherEntries is the rest of the log's growth, whoever caused it. An idle fleet causes none.
	OtherEntries int `json:"otherEntries"`
}

// logEntries splits the log's growth between two scrapes. A scrape may find an entry applied on only
// some of the nodes; it counts as a whole one.
func logEntries(before, after samples, nodes int) (digestChecks, others int) {
	const applied, prefix = "rollcall_raft_applied_index", `rollcall_fsm_commands_total{kind="digest_check",`
	var checks float64
	for series, value := range after {
		if strings.HasPrefix(series, prefix) {
			checks += value - before[series]
		}
	}
	perNode := func(sum float64) int { return int(math.Ceil(sum / float64(nodes))) }
	return perNode(checks), perNode(after[applied] - before[applied] - checks)
}

// exactAfter is a time within which every node collects garbage: Go does so every two minutes at least.
const exactAfter = 3 * time.Minute

// baseline scrapes the nodes before the fleet connects. A node reports its live heap as of its last
// collection, which on a new node ran in the middle of its start. A long run therefore waits for the next.
func (g *grpcRun) baseline(ctx context.Context) (samples, error) {
	const collections = "go_gc_duration_seconds_count"
	now := g.fleet.scrape(ctx)
	if now == nil || g.opts.Duration < exactAfter {
		return now, nil
	}
	want, end := now[collections]+float64(len(g.addrs)), time.Now().Add(exactAfter)
	stop := g.report("waiting for the nodes to collect garbage")
	defer stop()
	for now[collections] < want && time.Now().Before(end) && clock.Sleep(ctx, time.Second) {
		now = g.fleet.scrape(ctx)
	}
	return now, ctx.Err()
}

// idle lets the fleet rest, with a health check from each client every interval, and then
// drops all connections and makes them again at once.
func (g *grpcRun) idle(ctx context.Context) (Report, error) {
	empty, err := g.baseline(ctx)
	if err != nil {
		return Report{}, err
	}
	register, err := g.register(ctx)
	if err != nil {
		return Report{}, err
	}
	var before, after samples
	rest := g.paced(g.opts.Interval/time.Duration(len(g.clients)), func(ctx context.Context, n, _ int) error {
		return g.clients[n%len(g.clients)].HealthCheck(ctx)
	})
	rest.before = func() { before = g.fleet.scrape(ctx) }
	rest.after = func(bool) { after = g.fleet.scrape(ctx) }
	idle, err := g.phase(ctx, "idle", func() tally { return g.drive(ctx, rest) })
	if err != nil {
		return Report{}, err
	}
	if empty == nil || before == nil || after == nil {
		return Report{}, errors.New("a node did not answer GET /metrics, which the costs are read from")
	}
	restart, err := g.phase(ctx, "restart", func() tally {
		return g.drive(ctx, loop{workers: len(g.clients), n: len(g.clients), before: g.clients.close, send: g.connect})
	})
	kib := func(name string) float64 { return (after[name] - empty[name]) / 1024 / float64(len(g.clients)) }
	percent := func(name string) float64 { return 100 * (after[name] - before[name]) / idle.Seconds }
	whole := idle
	whole.Op, whole.Phases = OpGRPCIdle, []Report{register, idle, restart}
	whole.Cost = &Cost{
		LiveKiB:        kib("go_gc_heap_live_bytes") + kib("go_memstats_stack_inuse_bytes"),
		ResidentKiB:    kib("process_resident_memory_bytes"),
		CPUPercent:     percent("process_cpu_seconds_total"),
		RenewalPercent: percent("rollcall_session_renewal_seconds_total"),
	}
	whole.Cost.DigestChecks, whole.Cost.OtherEntries = logEntries(before, after, len(g.addrs))
	return whole, err
}
