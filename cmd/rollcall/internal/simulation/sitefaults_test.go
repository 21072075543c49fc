package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Each seed with two sites has one crisis, besides the short faults in and between them.
const (
	partitioned   = "the sites are parted"
	lostForAWhile = "a site is lost, and returns with its data"
	lostWithData  = "a site is lost, and returns without its data"

	withinTTL  = "a crisis ends within the TTL"
	beyondTTL  = "a crisis outlasts the TTL"
	beyondLoan = "a crisis outlasts the loan"
)

// calmStretch is a time without faults, with which a seed begins.
const calmStretch = 15 * time.Second

// crises take turns, so that any ten consecutive seeds have all.
var crises = [][2]string{
	{lostForAWhile, withinTTL}, {partitioned, beyondLoan}, {lostWithData, withinTTL}, {partitioned, beyondTTL}, {partitioned, withinTTL},
	{lostForAWhile, beyondLoan}, {partitioned, withinTTL}, {lostWithData, beyondTTL}, {partitioned, beyondTTL}, {lostForAWhile, beyondTTL},
}

// plot is what a seed with two sites chooses.
type plot struct {
	setup          setup // of both sites
	crisis, length string
	lead, lasts    time.Duration // between the calm stretch and the crisis, and of the crisis
	// ttls and heldLevels are those of east and west.
	ttls        [2]time.Duration
	heldLevels  [2]uint32
	ownClientIn int // it cannot choose its host, so only one site has it
}

func newPlot(r *rand.Rand, seed uint64) plot {
	c := crises[seed%uint64(len(crises))]
	p := plot{crisis: c[0], length: c[1], lead: between(r, time.Second, 25*time.Second), ownClientIn: r.IntN(2)}
	restarts := r.IntN(2) == 0 // after one in either site, no wait succeeds for 90 s
	for p.setup.size != siteSize || len(p.setup.faults) < 2 {
		s := newSetup(r)
		s.faults = slices.DeleteFunc(faultsInSites(s.faults), func(f fault) bool { return f.restarts && !restarts })
		s.operations = slices.DeleteFunc(operationsInSites(operations), func(o operation) bool { return !o.keepsNodes && !restarts })
		s.traffic = slices.DeleteFunc(s.traffic, func(t traffic) bool { return !slices.Contains(trafficInSites, t) })
		s.spares = 0
		s.namespace = ""
		s.longFault = false
		s.heldLevel = 0
		s.smallShare = false
		p.setup = s
	}
	if restarts {
		p.setup.faults = append(p.setup.faults, faults[0]) // which kills a node
	}
	if p.setup.has(withPersistent) && seed%3 == 0 { // a port closes only in seeds without restores
		p.setup.operations = slices.DeleteFunc(p.setup.operations, func(o operation) bool { return o.name == restoring })
	}
	ttl := link.MinTTL + pick(r, 0, 0, 15*time.Second)
	p.ttls = [2]time.Duration{ttl, ttl}
	patient := r.IntN(2)
	if p.length == beyondLoan { // that of east must run out
		patient = 1
	}
	p.ttls[patient] = pick(r, ttl, ttl, link.DefaultTTL)
	for i := range p.heldLevels {
		p.heldLevels[i] = anyHeldLevel(r)
	}
	switch p.length {
	case withinTTL:
		p.lasts = between(r, 5*time.Second, pick(r, 30*time.Second, ttl-10*time.Second))
	case beyondTTL:
		p.lasts = ttl + between(r, 5*time.Second, 40*time.Second)
	case beyondLoan:
		p.lasts = p.setup.loan(ttl) + between(r, 15*time.Second, 35*time.Second)
	}
	return p
}

// setupOf takes 0 for east. Only east has accounts, since the commands of a process share one token.
func (p plot) setupOf(site int) setup {
	s := p.setup
	s.first = site * siteSize
	s.heldLevel = p.heldLevels[site]
	if s.heldLevel != 0 {
		s.operations = withUpgrades(s.operations)
	}
	s.traffic = slices.DeleteFunc(slices.Clone(s.traffic), func(t traffic) bool {
		return t == withAccounts && site != 0 || t == withOwnClient && site != p.ownClientIn
	})
	return s
}

func (p plot) active() time.Duration {
	return max(leastActive, calmStretch+p.lead+p.lasts+15*time.Second)
}

// faultsInSites leaves out those of clients and memory, which do not meet the link.
func faultsInSites(all []fault) []fault {
	return slices.DeleteFunc(slices.Clone(all), func(f fault) bool { return f.hitsClient || f.fillsShare })
}

// operationsInSites leaves out those that add a node, which the other site's settings would lack.
func operationsInSites(all []operation) []operation {
	return slices.DeleteFunc(slices.Clone(all), func(o operation) bool { return o.adds })
}

func linkedRepertoire() repertoire {
	c := repertoire{traffic: trafficInSites, faults: faultsInSites(faults), operations: operationsInSites(operations), deadlines: []deadline{ofWaits, ofDeaths},
		rules: slices.DeleteFunc(slices.Clone(judge.Rules), func(r judge.Rule) bool { return r == judge.Durable || r == judge.Harmless }),
		events: []string{partitioned, lostForAWhile, lostWithData, withinTTL, beyondTTL, beyondLoan, drained, heldByRule, overridden, rolledOut, processKilled, hostDied,
			sharedBorrowed, mirrorEmptied, waitSucceeded, waitCrossed, waitLeftLink, movedByRestart, movedByLoss,
			levelRaised, versionSpared, laneChanged, restarted, portClosed, waitInCalm, waitMetFault, waitMetPartition, struckDeregistration, waitAtRestart}}
	for _, f := range linkFaults {
		c.faults = append(c.faults, fault{name: f.name})
	}
	return c
}

// direct plays a calm stretch, and then the crisis, which hits west, and rounds of faults in both sites until end.
func (p plot) direct(r *rand.Rand, east, west *site, end time.Time) {
	east.story.count(p.crisis)
	east.story.count(p.length)
	east.playCalm(r)
	at, own := time.Now().Add(p.lead), branch(r)
	var faulting sync.WaitGroup
	defer faulting.Wait()
	faulting.Go(func() {
		if p.crisis == partitioned {
			time.Sleep(p.lead)
			west.harmLink(own, pick(own, partitions...), "the crisis", p.lasts)
		}
		for number := 1; clock.Sleep(east.fleet.changes, between(own, 5*time.Second, 50*time.Second)); number++ {
			step := fmt.Sprint("link", number)
			lasts := min(between(own, 200*time.Millisecond, pick(own, 5*time.Second, 35*time.Second)), time.Until(end))
			choices := branch(own)
			if !east.story.plays(step) {
				time.Sleep(lasts)
				continue
			}
			pick(choices, east, west).harmLink(choices, pick(choices, linkFaults...), "step "+step, lasts)
		}
	})
	if p.crisis != partitioned {
		east.playRounds(branch(r), at)
		east.director.plan(pick(r, p.setup.faults...), time.Now().Add(between(r, 0, p.lasts+settle)), end)
		west.lose(branch(r), p.lasts, p.crisis == lostWithData)
	}
	east.playRounds(r, end)
}

// playCalm changes fixtures of both sites, so that waits begin which nothing holds up.
func (s *site) playCalm(r *rand.Rand) {
	const changes = 6
	for range changes {
		time.Sleep(time.Second)
		hit := pick(r, s, s.other)
		hit.quiet.change(branch(r), pick(r, hit.everyNode()...))
	}
	time.Sleep(calmStretch - changes*time.Second)
}

// playRounds has each round in one site, and in half of them a fault in the other.
func (s *site) playRounds(r *rand.Rand, end time.Time) {
	s.director.repairAll()
	start := time.Now().Add(between(r, time.Second, 15*time.Second))
	for s.director.awaitRound(start, end) {
		hit := pick(r, s, s.other)
		var otherLength time.Duration
		if r.IntN(2) == 0 {
			offset := between(r, 0, settle)
			otherLength = offset + hit.other.director.plan(pick(r, s.setup.faults...), time.Now().Add(offset), end)
		}
		plannedEnd := latest(hit.director.round(start, end), start.Add(otherLength))
		start = plannedEnd.Add(between(r, time.Second, 15*time.Second))
	}
}

// lose takes the power from all nodes and from some applications. The others show whether a mirror keeps what still lives.
func (s *site) lose(r *rand.Rand, lasts time.Duration, wipe bool) {
	s.story.tell("%s is lost for %v, and its data: %t", s.name, lasts, wipe)
	began, members := time.Now(), s.nodes.members()
	var powerOn []func()
	for _, n := range members {
		powerOn = append(powerOn, s.powerOff(n))
	}
	for _, a := range s.fleet.everyApp() {
		if !a.steady && r.IntN(2) == 0 {
			urge([]*app{a}, hostDied)
		}
	}
	s.director.wait(lasts)
	s.lost = append(s.lost, since(began))
	if !wipe {
		inOrder(powerOn...)()
		return
	}
	began = time.Now()
	for _, n := range members {
		n.Wipe()
	}
	s.timeline.recoveries = append(s.timeline.recoveries, began)
	inOrder(powerOn...)()
	s.director.await(inOrder(s.fallBack, s.anchor, s.putSignpost))
	s.rebuilt = append(s.rebuilt, since(began))
	s.director.wait(comeBackTime) // a further fault could keep clients away for longer than a mirror waits for them
	s.fleet.doomed.Store(false)
	s.director.await(s.registerFixtures)
}

// linkFault is something that goes wrong between a site and the other.
type linkFault struct {
	name   string
	inject func(s *site, r *rand.Rand) (repair func())
	// severs is set if the site cannot read the other, and mutual if the other cannot read it either. With impairs, both may fail to.
	severs, mutual, impairs bool
}

var partitions = []linkFault{
	{name: "drop all between the sites", severs: true, mutual: true, inject: betweenSites(dropping, both)},
	{name: "drop what one site sends", severs: true, mutual: true, inject: betweenSites(dropping, outgoing)},
	{name: "reset the connections between the sites", severs: true, mutual: true, inject: betweenSites(resetting, both)},
	{name: "refuse the connections that one site opens", severs: true, inject: func(s *site, r *rand.Rand) func() {
		defer betweenSites(resetting, both)(s, r)() // ends those that are open
		return raise(&s.blocked)
	}},
}

var linkFaults = slices.Concat(partitions, []linkFault{
	{name: "delay the sites by 100 to 200 ms", inject: betweenSites(distant, both)},
	{name: "delay what one site sends by 800 ms", impairs: true, inject: betweenSites(congested, outgoing)},
	{name: "cut one node off the other site", impairs: true, inject: func(s *site, r *rand.Rand) func() {
		return s.network.harm(both.damages(dropping, pick(r, s.hosts()...), s.other.everyNode())...)
	}},
})

func betweenSites(l memnet.Link, d direction) func(*site, *rand.Rand) func() {
	return func(s *site, _ *rand.Rand) func() {
		var all []*damage
		for _, host := range s.hosts() {
			all = append(all, d.damages(l, host, s.other.everyNode())...)
		}
		return s.network.harm(all...)
	}
}

// harmLink returns after the repair. Only one goroutine may call it, for both sites.
func (s *site) harmLink(r *rand.Rand, f linkFault, title string, lasts time.Duration) {
	s.story.tell("%s: %s (%s) for %v", title, f.name, s.name, lasts.Round(time.Millisecond))
	s.story.count(f.name)
	span, repair := after(time.Now(), lasts), f.inject(s, r)
	for _, hit := range []*site{s, s.other} {
		hit.quiet.change(branch(r), pick(r, hit.everyNode()...))
		if f.severs && hit == s || f.mutual {
			hit.severed = append(hit.severed, span)
		} else if f.impairs {
			hit.impaired = append(hit.impaired, span)
		}
	}
	time.Sleep(lasts)
	s.story.tell("end of: %s", f.name)
	repair()
}
