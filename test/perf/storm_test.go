package perf

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var (
	stormVictim = flag.String("victim", "leader", "the node that BenchmarkStorm kills: leader or follower")
	stormWatch  = flag.Duration("watch", 100*time.Second, "how long after the kill BenchmarkStorm waits at most for the dead node's sessions to expire")
)

const (
	// calm is how long queries are measured before the kill.
	calm = 5 * time.Second
	// lastPushes is the time for pushes that are under way when the last change is made.
	lastPushes = 2 * time.Second
)

// BenchmarkStorm kills one of three nodes, whose clients all reconnect at once. It fails if an instance
// leaves a list that any client holds, also when the dead node's sessions expire, if a client does not
// come back, if a registration or subscription times out, or if too many of the applications that start
// meanwhile lack their configuration. The other clients keep their connections, since closing one withdraws its instances.
func BenchmarkStorm(b *testing.B) {
	if *stormVictim != "leader" && *stormVictim != "follower" {
		b.Fatalf("-victim %s: must be leader or follower", *stormVictim)
	}
	f := startThree(b)
	late := prepareStarts(b, grpcAddrs(f.Nodes()))
	apps := newApplications(b, *fleetSize, grpcAddrs(f.Nodes()))
	defer apps.stop()
	cpu := f.meterCPU(f.Nodes())
	apps.start()
	holdsWithin(patience, func() bool { return apps.complete(away) })
	fmt.Printf("\nstart of %d clients\n", *fleetSize)
	figure("CPU", "%s", cpu())
	timedOut := int(apps.calls.timedOut.Load())
	if apps.report(); b.Failed() {
		return
	}
	mustBeZero(b, "calls that timed out", timedOut)
	victim := f.Leader()
	if *stormVictim == "follower" {
		victim = f.Others(victim)[0]
	}
	measureStorm(f, apps, late, victim)
}

func measureStorm(f *clientFleet, apps *applications, late *starts, victim *nodes.Node) {
	survivors, gone := f.Others(victim), slices.Index(f.Nodes(), victim)
	runtime.GC() // so that the load's next collection, which would stall both cores, is far off
	drainQueries, cpu := startBystanders(f.b, grpcAddrs(survivors)), f.meterCPU(f.Nodes())
	time.Sleep(calm)
	displaced, term := apps.on(gone), f.term(survivors)
	fmt.Printf("\nkill of %s, the %s, with %d clients\n", victim.ID, *stormVictim, len(displaced))
	figure("CPU before", "%s", cpu())
	reportQueries("queries before", drainQueries())

	defer f.profile("storm", survivors)()
	cpu, pushes, killed := f.meterCPU(survivors), apps.pushes(), time.Now()
	victim.Kill()
	late.begin()
	if holdsWithin(patience, func() bool { return apps.complete(gone) }) {
		figure("all back with full lists after", "%.2f s", time.Since(killed).Seconds())
	} else {
		f.b.Errorf("not all clients are back with full lists after %s", patience)
	}
	ended := time.Now()
	figure("CPU meanwhile", "%s", cpu())
	reportQueries("queries meanwhile", drainQueries())
	figure("one client back after", "%s", spread(arrivals(displaced, killed)))
	figure("connections closed by the nodes", "%.0f", total(f.b, "rollcall_grpc_sockets_turned_away_total", survivors...))
	late.finish(ended)

	if left := f.awaitExpiry(survivors, len(apps.all), killed.Add(*stormWatch)); left > 0 {
		figure("sessions of the dead node", "%d have not expired; the watch does not cover their end", left)
	} else {
		figure("sessions of the dead node gone after", "%.0f s", time.Since(killed).Seconds())
	}
	time.Sleep(lastPushes)
	reportQueries("queries afterwards", drainQueries())
	figure("watched after the kill", "%.0f s, with %d pushes and %d new terms",
		time.Since(killed).Seconds(), apps.pushes()-pushes, f.term(survivors)-term)
	mustBeZero(f.b, "calls that timed out", int(apps.calls.timedOut.Load()))
	apps.report()
}

// awaitExpiry waits until nodes hold only the sessions of the live clients, and returns how many more
// they have at the end. It polls slowly, since a scrape costs CPU.
func (f *clientFleet) awaitExpiry(of []*nodes.Node, live int, end time.Time) int {
	for ; ; time.Sleep(time.Second) {
		left := 0
		for _, n := range of {
			left = max(left, int(total(f.b, "rollcall_fsm_sessions", n))-live)
		}
		if left == 0 || time.Now().After(end) {
			return left
		}
	}
}

// arrivals are the times that applications took to settle again, without those that have not.
func arrivals(of []*application, since time.Time) (took []time.Duration) {
	for _, a := range of {
		if _, at := a.settled(); at.After(since) {
			took = append(took, at.Sub(since))
		}
	}
	return took
}

func reportQueries(name string, seen queries) {
	if figure(name, "%s", spread(seen.Took)); len(seen.Errors) > 0 {
		figure("  failed", "%d, first: %s", len(seen.Errors), seen.Errors[0])
	}
}
