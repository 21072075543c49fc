package simulation

import (
	"math/rand/v2"
	"net/netip"
	"net/url"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

const (
	heldByRule   = "a standing drain holds an application"
	startsInRule = "an application starts under a standing drain"
	fixtureHeld  = "a standing drain holds a quiet instance"

	versionSpared = "an application leaves and enters a standing drain by its metadata"
	laneChanged   = "an operator moves an instance out of a standing drain and back"
)

// rule is a standing drain of some hosts, which one goroutine owns. Without a service's name it covers the namespace.
type rule struct {
	service
	hosts []netip.Addr
	// It does not match instances whose metadata has this entry.
	key, spared string
}

func (r rule) commandLine(more ...string) []string {
	args := []string{"drain", "--namespace", r.namespaceID(), "--metadata", r.key + "!=" + r.spared}
	if r.name != "" {
		args = append(args, r.name)
	}
	for _, host := range r.hosts {
		args = append(args, "--inside", host.String())
	}
	return append(args, more...)
}

func (r rule) waitTarget() string {
	query := url.Values{"namespace": {r.namespaceID()}, "select": {"metadata." + r.key + "!=" + r.spared}, "limit": {"1000"}}
	if r.name != "" {
		query.Set("service", r.name)
	}
	for _, host := range r.hosts {
		query.Add("select", "network="+host.String())
	}
	return "/api/v1/standing-drain/wait?" + query.Encode()
}

// setRule takes judge.Hold or judge.Release, and the instances that the rule matches.
func (op *operator) setRule(r rule, what judge.Op, node int, matched []*offer, flags ...string) {
	change := judge.Change{Op: what}
	if what == judge.Hold {
		change.Metadata = map[string]string{r.key: r.spared}
	}
	e := effects{}
	for _, o := range matched {
		e[o] = change
	}
	flags = append(flags, "--yes", anyStop, op.through(node))
	if what == judge.Release {
		flags = append(flags, "--undo")
	}
	op.insist(e, func() error {
		ran := rollcall(r.commandLine(flags...)...)
		if what == judge.Release && ran.Code == cli.ExitNotFound { // an attempt of unknown outcome has ended it
			return nil
		}
		return outcome(ran)
	})
}

func (op *operator) waitForRule(r *rand.Rand, held rule, o *offer, node int) {
	if w := op.beginWait(r); w != nil {
		op.askAt(held.waitTarget(), w, node, shortTimeout)
		op.endWait(o, w)
	}
}

// evacuate holds an application and the host of its successor, and returns the one that then has the slot. Neither a
// deregistration, the end of another drain nor a new process may bring an instance into a list meanwhile.
func (a *app) evacuate(r *rand.Rand, o *offer, node int) *app {
	held := rule{service{namespace: a.namespace}, []netip.Addr{a.host, a.network.newHost()}, "lane", "spare"}
	choice := r.IntN(6)
	if choice > 3 {
		held.key = judge.VersionKey
		held.spared = (&offer{version: o.version + 2}).described().Metadata[held.key]
	}
	a.setRule(held, judge.Hold, node, a.offers)
	set, matched := o.calls[len(o.calls)-1], a.offers
	if len(a.offers) == 1 { // the judge knows the deadline of a wait for one service
		a.waitForRule(r, held, o, node)
	}
	switch {
	case a.changes.Err() != nil:
	case choice == 0:
		a.pause(r, o, node)
		a.register()
	case choice == 1:
		a.carryOut(o, node, order{judge.Change{Op: judge.Undrain}, "set", []string{"--metadata", "unused=yes"}})
		a.carryOut(o, node, order{judge.Change{Op: judge.Undrain}, "set", []string{"--clear"}})
	case held.key == judge.VersionKey:
		a.story.count(versionSpared)
		a.passThrough(r)
	case !a.steady:
		a.story.count(startsInRule)
		a.forAll(a.deregisterOne)
		a.exit()
		a = a.launch(r, a.role, pick(r, sdks...), held.hosts[1], 0)
		matched = slices.Concat(matched, a.offers)
		for _, next := range a.offers {
			next.calls = slices.Insert(next.calls, 0, set)
		}
	}
	if clock.Sleep(a.changes, between(r, 0, 30*time.Second)) {
		a.setRule(held, judge.Release, node, matched)
	}
	return a
}

// passThrough registers the two versions that have the next metadata, and goes on to the metadata after that.
func (a *app) passThrough(r *rand.Rand) {
	for range 4 {
		a.register()
		if !clock.Sleep(a.changes, between(r, 0, pick(r, 100*time.Millisecond, 2*pushLag))) {
			return
		}
	}
}

func (f *fixture) rule() rule { return rule{f.service, []netip.Addr{f.addr.Addr()}, "lane", "spare"} }

// hold sets a rule that ends by itself, or at the fixture's next turn. No registration shows the instance anew meanwhile,
// so a node that forgets the rule in a snapshot goes on serving it.
func (q *quiet) hold(r *rand.Rand, f *fixture, node int) {
	q.story.count(fixtureHeld)
	if r.IntN(4) == 0 {
		f.timedFrom, f.timedEnd = time.Now(), judge.Change{Op: judge.Release}
		q.setRule(f.rule(), judge.Hold, node, []*offer{f.offer}, "--for", drainFor.String())
		return
	}
	f.held = true
	q.setRule(f.rule(), judge.Hold, node, []*offer{f.offer})
	if r.IntN(2) == 0 {
		q.story.count(laneChanged)
		q.setLane(f, node, f.rule().spared)
		clock.Sleep(q.changes, between(r, 0, pick(r, 100*time.Millisecond, 3*pushLag)))
		q.setLane(f, node, "main")
	}
	q.waitForRule(r, f.rule(), f.offer, node)
}

func (q *quiet) setLane(f *fixture, node int, lane string) {
	change := judge.Change{Op: judge.Edit, Metadata: map[string]string{"lane": lane}}
	q.carryOut(f.offer, node, order{change, "set", []string{"--metadata", "lane=" + lane, anyStop}})
}
