package perf

import (
	"fmt"
	"testing"
	"time"
)

// quietRounds is how long the canary runs before the fleet starts.
const quietRounds = 2 * time.Second

// BenchmarkFleet starts a fleet from nothing, and meanwhile times the changes of another service until its
// subscribers hold them. It fails if one never arrives, or if a list of the fleet shrinks or stays short.
func BenchmarkFleet(b *testing.B) {
	f := startThree(b)
	addrs := grpcAddrs(f.Nodes())
	apps, other := newApplications(b, *fleetSize, addrs), newCanary(b, addrs)
	defer apps.stop()

	fmt.Printf("\nanother service with %d subscribers, before the fleet\n", canarySubscribers)
	stop := other.start()
	time.Sleep(quietRounds)
	if stop().report(b); b.Failed() {
		return
	}

	fmt.Printf("\nstart of %d applications, %d at a time\n", *fleetSize, connecting)
	defer f.profile("fleet", f.Nodes())()
	term, cpu, began := f.term(f.Nodes()), f.meterCPU(f.Nodes()), time.Now()
	stop = other.start()
	defer stop()
	took := apps.start()
	started := time.Since(began).Seconds()
	figure("all started after", "%.2f s: %.0f applications/s", started, float64(*fleetSize)/started)
	figure("start of one", "%s", spread(took))
	if holdsWithin(patience, func() bool { return apps.complete(away) }) {
		figure("all lists full after", "%.2f s", time.Since(began).Seconds())
	}
	figure("CPU", "%s", cpu())
	meanwhile := stop()
	time.Sleep(lastPushes)
	figure("pushes per subscription", "%.2f", float64(apps.pushes.Load())/float64(*fleetSize*subscriptions))
	figure("new terms", "%d", f.term(f.Nodes())-term)
	apps.report()

	fmt.Println("\nthe other service meanwhile; the target for removals is 1 s at p99")
	meanwhile.report(b)
}

func (r canaryResult) report(b *testing.B) {
	figure("deregistration sent to list held", "%s", spread(r.removed))
	figure("registration sent to list held", "%s", spread(r.added))
	figure("response to these calls", "%s", spread(r.calls))
	for _, err := range r.errs {
		b.Error(err)
	}
	mustBeZero(b, "changes that a subscriber missed", r.missed)
}
