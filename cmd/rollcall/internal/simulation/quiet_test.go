package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// What happens to the instances of quiet services, besides drains and registrations.
const (
	overridden = "an operator sets a weight"
	timedDrain = "a drain ends by itself"
	portClosed = "a persistent instance closes its port"
)

var quietEvents = []string{overridden, timedDrain, portClosed, fixtureHeld, failsOver, fallbackChanged}

const (
	drainFor = 20 * time.Second
	// probeEvery is the longest pause between two probes. One refusal makes an instance unhealthy, and three successes healthy.
	probeEvery = 5 * time.Second
	// outrunEntries are enough for a snapshot in the seeds that outrun a follower.
	outrunEntries = 24
)

// fixture is an instance that a script has registered, and that needs no heartbeats.
type fixture struct {
	*offer
	persistent bool
	// turn's holder may make calls about it.
	turn                  sync.Mutex
	absent, drained, held bool
	// timedFrom is the first attempt at a drain with a time limit, after which nobody touches the instance.
	timedFrom time.Time
	timedEnd  judge.Change
}

// quiet is the services that change only during a fault, so that no later push repairs a lost one.
// Only the director may call its methods, except change.
type quiet struct {
	*operator
	restores bool
	running  sync.WaitGroup
	// The changing fixtures take turns. The others keep the lists from being empty, except that of the last service.
	changing, others []*fixture
	next             atomic.Int32
	// stored and probed are persistent, or nil. probed has its port closed for a while.
	stored, probed *fixture
	closed         judge.Span
	saved          judge.Change // of stored, in the last backup
}

func startQuiet(op *operator, s setup, r *rand.Rand) *quiet {
	q := &quiet{operator: op, restores: s.restores()}
	add := func(to *[]*fixture, name string, persistent bool) *fixture {
		addr := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 2, 0, byte(1 + len(q.offers()))}), appPort)
		f := &fixture{offer: &offer{service: service{s.namespace, name}, addr: addr, cluster: defaultCluster}, persistent: persistent}
		*to = append(*to, f)
		q.register(f, 0)
		return f
	}
	last := len(quietServices) - 1
	for _, name := range slices.Concat(quietServices, quietServices[:last]) {
		add(&q.changing, name, false)
	}
	for _, name := range quietServices[:last] {
		add(&q.others, name, false)
	}
	if !s.has(withPersistent) {
		return q
	}
	if q.restores { // only those change it, so that the backup's version is known
		q.stored = add(&q.others, quietServices[0], true)
		q.running.Go(func() { q.listen(q.stored, time.Hour) })
		return q
	}
	q.stored = add(&q.changing, quietServices[0], true)
	q.running.Go(func() { q.listen(q.stored, time.Hour) })
	q.closeForAWhile(add(&q.others, quietServices[1], true), after(time.Now().Add(between(r, 5*time.Second, time.Minute)), between(r, 30*time.Second, 55*time.Second)))
	return q
}

// closeForAWhile has a persistent fixture take probes, except during a span.
func (q *quiet) closeForAWhile(f *fixture, closed judge.Span) {
	q.probed = f
	q.closed = closed
	q.story.count(portClosed)
	q.running.Go(func() {
		if q.listen(q.probed, time.Until(q.closed.From)); clock.Sleep(q.ctx, time.Until(q.closed.To)) {
			q.listen(q.probed, time.Hour)
		}
	})
}

// listen takes the leader's probes for some time, or until the run ends.
func (q *quiet) listen(f *fixture, d time.Duration) {
	port, err := sockets.Listen("tcp", f.addr.String())
	if err != nil {
		panic(err)
	}
	defer port.Close()
	q.running.Go(func() {
		for conn, err := port.Accept(); err == nil; conn, err = port.Accept() {
			conn.Close()
		}
	})
	clock.Sleep(q.ctx, d)
}

func (q *quiet) offers() (all []*offer) {
	for _, f := range slices.Concat(q.changing, q.others) {
		all = append(all, f.offer)
	}
	return all
}

func (q *quiet) register(f *fixture, node int) {
	f.version++
	in, params := f.lasting()
	q.send(f.offer, node, registration(in), http.MethodPost, fmt.Sprint(params, "&ephemeral=", !f.persistent))
}

// change changes the next idle fixture within a second, through a given node.
func (q *quiet) change(r *rand.Rand, node int) {
	q.withIdle(func(*fixture) bool { return true }, func(f *fixture) {
		time.Sleep(between(r, 0, pick(r, 10*time.Millisecond, time.Second)))
		q.alter(r, f, node)
	})
}

// changeAndWait drains a listed fixture or sets its weight, now and with a wait. It reports whether it could.
func (q *quiet) changeAndWait(r *rand.Rand, node int) bool {
	if len(q.waiting) == cap(q.waiting) {
		return false
	}
	return q.withIdle((*fixture).listed, func(f *fixture) { pick(r, q.drain, q.override)(r, f, node) })
}

// deregisterNow deregisters a listed fixture, if one is idle.
func (q *quiet) deregisterNow(r *rand.Rand, node int) {
	fits := func(f *fixture) bool { return f.listed() && q.mayLeave(f) }
	q.withIdle(fits, func(f *fixture) { q.deregister(r, f, node) })
}

// withIdle starts some work on the next idle fixture that fits, and reports whether there was one.
func (q *quiet) withIdle(fits func(*fixture) bool, work func(*fixture)) bool {
	for range q.changing {
		f := q.changing[int(q.next.Add(1))%len(q.changing)]
		if !f.turn.TryLock() {
			continue
		}
		if !fits(f) {
			f.turn.Unlock()
			continue
		}
		q.running.Go(func() {
			work(f)
			if f.timedFrom.IsZero() {
				f.turn.Unlock()
			}
		})
		return true
	}
	return false
}

func (f *fixture) listed() bool { return !f.absent && !f.drained && !f.held }

// mayLeave is false where a restore would give a service without instances those of its backup.
func (q *quiet) mayLeave(f *fixture) bool {
	return !q.restores || f.service.name != quietServices[len(quietServices)-1]
}

func (q *quiet) deregister(r *rand.Rand, f *fixture, node int) {
	f.absent = true
	q.send(f.offer, node, judge.Change{Op: judge.Deregister}, http.MethodDelete, fmt.Sprint("&ephemeral=", !f.persistent))
	q.waitAsHook(r, f.offer, node)
}

func (q *quiet) override(r *rand.Rand, f *fixture, node int) {
	q.story.count(overridden)
	weight := float64(10 + len(f.calls))
	q.carryOutAndWait(r, f.offer, node, order{judge.Change{Op: judge.Edit, Weight: weight}, "set", []string{"--weight", fmt.Sprint(weight)}})
}

func (q *quiet) drain(r *rand.Rand, f *fixture, node int) {
	f.drained = true
	q.carryOutAndWait(r, f.offer, node, drain)
}

func (q *quiet) alter(r *rand.Rand, f *fixture, node int) {
	switch choice := r.IntN(12); {
	case f.held:
		f.held = false
		q.setRule(f.rule(), judge.Release, node, []*offer{f.offer})
	case f.drained:
		f.drained = false
		q.carryOut(f.offer, node, undrain)
	case f.absent || choice < 2:
		f.absent = false
		if q.register(f, node); r.IntN(3) > 0 { // while a consumer may not have acknowledged the first
			time.Sleep(between(r, 0, 300*time.Millisecond))
			q.register(f, node)
		}
	case choice < 4 && q.mayLeave(f):
		q.deregister(r, f, node)
	case choice < 6:
		q.override(r, f, node)
	case choice < 7:
		q.story.count(timedDrain)
		f.timedFrom, f.timedEnd = time.Now(), undrain.change
		q.carryOut(f.offer, node, order{drain.change, drain.name, []string{"--yes", anyStop, "--for", drainFor.String()}})
	case choice > 8:
		q.hold(r, f, node)
	default:
		q.drain(r, f, node)
	}
}

// outrun makes more writes than a leader keeps in its log, after the changes that meet a fault.
func (q *quiet) outrun(node int) {
	q.running.Go(func() {
		time.Sleep(time.Second)
		for i := range outrunEntries {
			target := fmt.Sprintf("/nacos/v1/ns/instance?serviceName=filler&ip=127.2.1.1&port=80&weight=%d&%s", 1+i, cluster.Lasting)
			if status, _, _ := request(q.ctx, q.hooks, http.MethodPost, node, target); status != http.StatusOK {
				return // another fault has come between
			}
		}
	})
}

// afterBackup changes the persistent instance, which the restore must undo.
func (q *quiet) afterBackup() {
	if q.stored != nil {
		q.saved = q.stored.calls[len(q.stored.calls)-1].Change
		q.register(q.stored, 0)
	}
}

func (q *quiet) restored(s judge.Span) {
	if q.stored != nil {
		q.stored.calls = append(q.stored.calls, judge.Call{Change: q.saved, Span: s, Acked: true})
	}
}

// restoredOverride has the operator's values that a backup may hold, if the fixture may have been absent during its restore.
// The address then gets the backup's override, which the next registration shows.
func (f *fixture) restoredOverride(r restore) (calls []judge.Call) {
	absent := false
	for _, c := range f.calls {
		switch {
		case c.From.After(r.restore.To):
		case c.Op == judge.Edit && c.From.Before(r.save.To):
			if c.Acked && c.To.Before(r.save.From) { // an edit has either a weight or a lane
				calls = slices.DeleteFunc(calls, func(old judge.Call) bool { return (old.Weight == 0) == (c.Weight == 0) })
			}
			calls = append(calls, judge.Call{Change: c.Change, Span: r.restore, Error: "restored if it was absent"})
		case c.Op == judge.Deregister:
			absent = true
			if c.Acked && c.To.Before(r.save.From) {
				calls = nil
			}
		case c.Op == judge.Register && c.Acked && c.To.Before(r.restore.From):
			absent = false
		}
	}
	if !absent {
		return nil
	}
	return calls
}

// histories has what the leader does by itself as calls that last until their deadlines.
func (q *quiet) histories(l *timeline) (all []judge.Instance) {
	for _, f := range slices.Concat(q.changing, q.others) {
		in := f.history("a script")
		last := in.Calls[len(in.Calls)-1]
		for _, r := range l.restores {
			in.Calls = append(in.Calls, f.restoredOverride(r)...)
		}
		add := func(change judge.Change, from, due time.Time) {
			in.Calls = append(in.Calls, judge.Call{Change: change, Span: judge.Span{From: from, To: due}, Acked: true})
		}
		if end := f.timedFrom.Add(drainFor); !f.timedFrom.IsZero() {
			if end.Before(last.To) { // an attempt of unknown outcome may have run out already
				in.Calls = append(in.Calls, judge.Call{Change: f.timedEnd, Span: after(judge.Earlier(end, last.From.Add(-time.Microsecond)), 0)})
			}
			add(f.timedEnd, last.From.Add(drainFor), unbroken(l.working(), last.To.Add(drainFor), scans))
		}
		if f == q.probed {
			healthy := unbroken(l.working(), q.closed.To, 3*probeEvery+scans)
			add(judge.Change{Op: judge.Deregister}, q.closed.From, judge.Earlier(healthy, unbroken(l.working(), q.closed.From, probeEvery+scans)))
			add(last.Change, q.closed.To, healthy)
		}
		all = append(all, in)
	}
	return all
}
