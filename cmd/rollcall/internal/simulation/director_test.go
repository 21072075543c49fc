package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// appointment is the start or the repair of a fault.
type appointment struct {
	at time.Time
	do func()
}

// calendar is shared by the directors of two sites, so that their faults overlap.
type calendar struct {
	agenda []appointment // by time
}

// director injects the faults and carries out the operations, on the test's goroutine. While an operation waits,
// the appointments go on, so faults strike in the middle of it.
type director struct {
	*world
	*calendar
	rand    *rand.Rand
	planned int // faults
	// Its steps, which are faults and operations, are named by stepPrefix and their number.
	stepPrefix string
	steps      int
}

// Rare situations that the director brings about on purpose.
const (
	longFault            = "a fault lasts for two minutes"
	struckDeregistration = "a fault strikes during a deregistration"
	waitAtRestart        = "a wait begins as a node restarts"
	waitAtReset          = "a wait begins as a client's connections are reset"
)

// leastPause separates a round from one that has ended later than planned.
const leastPause = 500 * time.Millisecond

// direct plays rounds until end.
func (d *director) direct(end time.Time) {
	start := time.Now().Add(between(d.rand, time.Second, 12*time.Second))
	for d.awaitRound(start, end) {
		start = d.round(start, end).Add(between(d.rand, leastPause, 15*time.Second))
	}
}

// awaitRound waits for the planned start of a round, and reports whether there is still time for it.
func (d *director) awaitRound(start, end time.Time) bool {
	d.wait(max(leastPause, time.Until(judge.Earlier(start, end))))
	return time.Until(end) > settle
}

// round plays up to three overlapping faults and at most one operation, and returns when it was planned to end.
// Its choices depend on its planned start, not on the clock, and each step draws from a source of its own.
// So the other steps stay what they were when -steps drops one.
func (d *director) round(start, end time.Time) (plannedEnd time.Time) {
	var op *operation
	count := pick(d.rand, 1, 1, 1, 2, 2, 3)
	if len(d.setup.operations) > 0 && d.rand.IntN(2) == 0 && end.Sub(start) > 25*time.Second {
		op, count = &d.setup.operations[d.rand.IntN(len(d.setup.operations))], count-1
		if op.needsCalm {
			count = 0
		}
	}
	var length time.Duration
	lead := publishLead * d.setup.latency
	offset := lead
	for range count {
		lasts := d.plan(pick(d.rand, d.setup.faults...), time.Now().Add(offset), end)
		length = max(length, offset+lasts)
		offset += between(d.rand, 0, pick(d.rand, 100*time.Millisecond, 3*time.Second, 10*time.Second))
	}
	if op != nil {
		offset = lead + between(d.rand, 0, pick(d.rand, 20*time.Millisecond, 2*time.Second))
		length = max(length, offset+op.takes)
		d.wait(offset)
		d.operate(*op)
	}
	d.repairAll()
	return start.Add(length)
}

func (d *director) nextStep() string {
	d.steps++
	return fmt.Sprint(d.stepPrefix, d.steps)
}

// plan has a fault begin at a time, in the middle of a burst of writes, and be repaired by end unless it is the long one.
// It returns the fault's length before end cuts it short.
func (d *director) plan(f fault, at, end time.Time) (length time.Duration) {
	step := d.nextStep()
	r := branch(d.rand)
	length = between(r, 200*time.Millisecond, pick(r, 3*time.Second, 15*time.Second, 45*time.Second))
	changes := 1
	isLong := d.setup.longFault && d.planned == 0
	switch {
	case isLong:
		f, length, end = pick(r, f, faults[0]), active, at.Add(active) // the first kills a node
		changes = waitsAtOnce
	case f.least > 0:
		length = between(r, f.least, f.least*3/2)
	}
	d.planned++
	lasts := min(length, end.Sub(at))
	if lasts <= 0 || !d.story.plays(step) {
		return length
	}
	if isLong {
		d.story.count(longFault)
	}
	d.publishBefore(r, at)
	d.appoint(at, func() {
		d.writers.burst(r)
		d.startDeregistrations(r)
	})
	d.appoint(at.Add(between(r, 0, 6*d.setup.latency)), func() { d.strike(r, f, step, lasts, changes) })
	return length
}

// startDeregistrations has a provider, a script or both deregister now. A fault follows within the time that this takes to commit.
func (d *director) startDeregistrations(r *rand.Rand) {
	if r.IntN(2) == 0 {
		apps := d.fleet.everyApp()
		r.Shuffle(len(apps), func(i, j int) { apps[i], apps[j] = apps[j], apps[i] })
		urge(slices.DeleteFunc(apps, func(a *app) bool { return a.doomed.Load() }), paused)
	}
	if r.IntN(3) == 0 {
		d.quiet.deregisterNow(branch(r), pick(r, d.nodes.members()...).index)
	}
}

// strike injects a fault, starts changes that meet it, and appoints its repair.
func (d *director) strike(r *rand.Rand, f fault, step string, lasts time.Duration, changes int) {
	target := d.aim(r, f)
	d.story.tell("step %s: %s (%s) for %v", step, f.name, target.describe(f), lasts.Round(time.Millisecond))
	d.story.count(f.name)
	if d.fleet.deregistering.Load() > 0 {
		d.story.count(struckDeregistration)
	}
	seated := d.fleet.seatedAt(target.victim.index)
	if f.resetsClient { // the wait then looks while the client reconnects
		d.startWait(r, waitAtReset)
	}
	repair := f.inject(d.world, target)
	if !f.hitsClient && r.IntN(2) == 0 { // at once, or when the node has noticed its fault
		d.appoint(time.Now().Add(pick(r, 0, min(lasts, 5*time.Second))), func() { urge(seated, killedAtFault) })
	}
	if r.IntN(2) == 0 { // a call that its node may still send to the old leader
		urge(d.fleet.seatedAt(pick(r, target.victim, target.other).index), pick(r, paused, paused, updated))
	}
	for range changes {
		d.quiet.change(branch(r), target.other.index)
	}
	if d.failover != nil {
		own := branch(r)
		d.running.Go(func() { d.failover.step(own, target.other.index) })
	}
	d.writers.burst(r) // a leader that has lost its majority still appends these
	d.publishDuring(r, target, lasts)
	d.appoint(time.Now().Add(lasts), func() {
		d.story.tell("end of: %s", f.name)
		repair()
		if f.restarts {
			d.startWait(r, waitAtRestart)
		}
		if f.refusesAppends {
			d.writeOnceSettled(r)
		}
	})
}

// startWait changes an instance and waits for its consumers, through any member. It counts the event if a wait begins.
func (d *director) startWait(r *rand.Rand, event string) {
	if d.quiet.changeAndWait(branch(r), pick(r, d.nodes.members()...).index) {
		d.story.count(event)
	}
}

// writeOnceSettled has each node take a write as soon as it must. A write waits for seconds, so a later one would
// outlast a back-off that keeps the node behind.
func (d *director) writeOnceSettled(r *rand.Rand) {
	d.running.Go(func() {
		time.Sleep(settle + time.Millisecond)
		d.writers.burst(r)
	})
}

func (d *director) appoint(at time.Time, do func()) {
	d.agenda = append(d.agenda, appointment{at, do})
	slices.SortStableFunc(d.agenda, func(a, b appointment) int { return a.at.Compare(b.at) })
}

// wait keeps the appointments of the next span of time.
func (d *director) wait(span time.Duration) {
	end := time.Now().Add(span)
	for len(d.agenda) > 0 && !d.agenda[0].at.After(end) {
		d.keepNext()
	}
	time.Sleep(time.Until(end))
}

// await keeps the appointments while another goroutine does some work.
func (d *director) await(work func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		work()
	}()
	for len(d.agenda) > 0 {
		select {
		case <-done:
			return
		case <-time.After(time.Until(d.agenda[0].at)):
			d.keepNext()
		}
	}
	<-done
}

func (d *director) keepNext() {
	next := d.agenda[0]
	d.agenda = d.agenda[1:]
	time.Sleep(time.Until(next.at))
	next.do()
}
