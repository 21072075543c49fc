package perf

import (
	"fmt"
	"testing"
	"time"
)

const (
	// quietRounds is how long the canary runs before the fleet starts.
	quietRounds = 2 * time.Second
	// removalTarget bounds the 99th percentile of the time until a subscriber holds a removal.
	removalTarget = time.Second
)

// BenchmarkFleet starts a fleet from nothing, and meanwhile times the changes of other services until their
// subscribers hold them. It fails if one never arrives, if removals miss their target, or if a list of the
// fleet shrinks or stays short.
func BenchmarkFleet(b *testing.B) {
	f := startThree(b)
	addrs := grpcAddrs(f.Nodes())
	apps, other := newApplications(b, *fleetSize, addrs), newCanary(b, addrs)
	defer apps.stop()

	fmt.Printf("\nother services with %d subscribers, before the fleet\n", canarySubscribers)
	end, result := other.start()
	time.Sleep(quietRounds)
	end()
	if result().report(b); b.Failed() {
		return
	}

	fmt.Printf("\nstart of %d applications, %d at a time\n", *fleetSize, connecting)
	defer f.profile("fleet", f.Nodes())()
	term, cpu, began := f.term(f.Nodes()), f.meterCPU(f.Nodes()), time.Now()
	end, result = other.start()
	defer result()
	defer end()
	took := apps.start()
	end()
	started := time.Since(began).Seconds()
	figure("all started after", "%.2f s: %.0f applications/s", started, float64(*fleetSize)/started)
	figure("start of one", "%s", spread(took))
	if holdsWithin(patience, func() bool { return apps.complete(away) }) {
		figure("all lists full after", "%.2f s", time.Since(began).Seconds())
	}
	figure("CPU", "%s", cpu())
	meanwhile := result()
	time.Sleep(lastPushes)
	figure("pushes per subscription", "%.2f", float64(apps.pushes())/float64(*fleetSize*subscriptions))
	figure("new terms", "%d", f.term(f.Nodes())-term)
	apps.report()

	fmt.Printf("\nthe other services meanwhile; the target for removals is %s at p99\n", removalTarget)
	meanwhile.report(b)
	if removed := meanwhile.removals.delays; len(removed) > 0 && nearestRank(removed, 0.99) > removalTarget {
		b.Errorf("removals take %s at p99, more than %s", nearestRank(removed, 0.99), removalTarget)
	}
}

func (r canaryResult) report(b *testing.B) {
	figure("changes", "%d removals, %d additions", len(r.removals.calls), len(r.additions.calls))
	if r.exhausted {
		figure("", "the removals ended early, since no instance was left")
	}
	figure("deregistration sent to list held", "%s", spreadOf(r.removals.delays, len(r.removals.calls), "removals"))
	figure("response to a deregistration", "%s", spread(r.removals.calls))
	figure("registration sent to list held", "%s", spreadOf(r.additions.delays, len(r.additions.calls), "additions"))
	figure("response to a registration", "%s", spread(r.additions.calls))
	for _, err := range r.errs {
		b.Error(err)
	}
	mustBeZero(b, "changes that a subscriber missed", r.missed)
}
