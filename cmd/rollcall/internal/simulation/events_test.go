package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// What happens to applications.
const (
	updated       = "an application changes its weight or metadata"
	drained       = "an operator drains an instance"
	hostDrained   = "an operator drains a host"
	edited        = "a hook disables an instance"
	weighted      = "a hook sets a weight"
	paused        = "an application deregisters and returns"
	unsubscribed  = "an application unsubscribes and returns"
	rolledOut     = "an application is rolled out"
	processKilled = "an application is killed"
	killedAtFault = "an application is killed as its node fails"
	hostDied      = "an application's host dies"
	restarted     = "an application restarts on its old address"
)

var appEvents = []string{updated, drained, hostDrained, edited, weighted, paused, unsubscribed, rolledOut, processKilled, killedAtFault, hostDied, restarted,
	heldByRule, startsInRule}

// events are those that can happen to an application.
func (a *app) events() []string {
	if doomed := a.doomed.Load(); doomed && a.steady {
		return []string{updated}
	} else if doomed {
		return []string{updated, processKilled, hostDied}
	}
	events := []string{updated, drained, paused}
	_, overGRPC := a.discovery.(*sdkmodel.Naming)
	if overGRPC { // over HTTP, a PUT replaces the client's own registration
		events = append(events, edited)
	}
	if overGRPC && a.steady {
		events = append(events, weighted)
	}
	if a.sdk == sdkmodel.Java && a.steady {
		events = append(events, unsubscribed)
	}
	events = append(events, heldByRule)
	if len(a.offers) > 1 {
		events = append(events, hostDrained, paused)
	}
	if !a.steady {
		events = append(events, rolledOut, processKilled, hostDied, hostDied, processKilled)
	}
	if !a.steady && a.setup.has(withOldAddresses) {
		events = append(events, restarted, restarted, restarted)
	}
	return events
}

// live plays the events of a slot, beginning with its first application.
func (a *app) live(r *rand.Rand) {
	for len(a.offers) > 0 {
		event := pick(r, a.events()...)
		select {
		case <-a.changes.Done():
			return
		case event = <-a.urged:
		case <-time.After(between(r, time.Second, 30*time.Second)):
		}
		a.story.count(event)
		a = a.undergo(r, event)
	}
}

// undergo returns the application that then has the slot. What is out when the changes end stays out.
func (a *app) undergo(r *rand.Rand, event string) *app {
	o, node, away := pick(r, a.offers...), pick(r, a.nodes...), between(r, 0, 20*time.Second)
	later := func() bool { return clock.Sleep(a.changes, away) }
	switch event {
	case updated:
		a.register()
	case drained:
		if a.carryOutAndWait(r, o, node, drain); r.IntN(3) == 0 && a.changes.Err() == nil {
			a.register() // which must not end the drain
		}
		if later() {
			a.carryOut(o, node, undrain)
		}
	case hostDrained:
		if a.carryOutOnHost(a.offers, drain); later() {
			a.carryOutOnHost(a.offers, undrain)
		}
	case edited:
		a.enable(o, node, false)
		if a.waitAsHook(r, o, node); later() {
			a.enable(o, node, true)
		}
	case weighted:
		weight := pick(r, 0.5, 7)
		a.send(o, node, judge.Change{Op: judge.Edit, Weight: weight}, http.MethodPut, fmt.Sprint("&weight=", weight))
	case paused:
		if a.pause(r, o, node); later() {
			a.register()
		}
	case unsubscribed:
		name, began := pick(r, a.consumes...), time.Now()
		for a.discovery.(*sdkmodel.Naming).Unsubscribe(name) != nil && clock.Sleep(a.ctx, time.Second) {
		}
		later()
		a.subscribe(name, began)
	case rolledOut:
		next := a.successor(r)
		if a.carryOutAndWait(r, o, node, drain); a.changes.Err() == nil {
			a.forAll(a.deregisterOne)
			a.exit()
		}
		return next
	case heldByRule:
		return a.evacuate(r, o, node)
	case restarted:
		return a.restart(r, o, node)
	default:
		a.die(event == hostDied)
		return a.successor(r)
	}
	return a
}

// pause withdraws one instance while the others change. A drain before it must end with it.
func (a *app) pause(r *rand.Rand, one *offer, node int) {
	if a.batches {
		a.registerBatch(1)
		return
	}
	if r.IntN(4) == 0 {
		a.carryOut(one, node, drain)
	}
	a.forAll(func(o *offer) {
		if o == one {
			a.deregisterOne(o)
		} else {
			a.registerOne(o)
		}
	})
}

func (a *app) successor(r *rand.Rand) *app {
	return a.launch(r, a.role, pick(r, sdks...), a.network.newHost(), 0)
}

// restart kills the process and starts another on its host. A drain before it must hold.
func (a *app) restart(r *rand.Rand, o *offer, node int) *app {
	isDrained := r.IntN(3) == 0
	if isDrained {
		a.carryOut(o, node, drain)
	}
	a.restarted = true
	a.die(false)
	clock.Sleep(a.changes, between(r, 0, pick(r, 100*time.Millisecond, 5*time.Second, 35*time.Second)))
	next := a.launch(r, a.role, a.sdk, a.host, o.version+100)
	if isDrained && clock.Sleep(a.changes, 10*time.Second) {
		a.carryOut(next.offers[slices.Index(a.offers, o)], node, undrain)
	}
	return next
}
