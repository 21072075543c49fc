package simulation

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

const (
	siteSize = 3
	// siteDistance is the way from one site to the other.
	siteDistance = 30 * time.Millisecond
	// Six idle nodes are most of the cost of a seed, so these are shorter than active and rest.
	leastActive, leastRest = 80 * time.Second, 20 * time.Second
)

// site is one of two worlds whose clusters mirror each other. They share the network and the story.
// Such seeds have no configurations, full budgets or faults of clients' links. A mirror is never removed, and is its
// fallback's only source.
type site struct {
	*world
	other    *site
	director *director
	// name is also that of its mirror in the other site, and only is the service that no other site provides.
	name, only string
	// ttl and tokenFile are among its settings of the link.
	ttl       time.Duration
	tokenFile string
	// blocked counts the firewalls that keep its nodes from dialling those of the other site.
	blocked atomic.Int32

	// severed are the times in which the network let none of its nodes read the other site, and impaired those in which it may not have.
	severed, impaired []judge.Span
	// lost is when all its nodes were without power, and rebuilt is from their start without data until the fallback was set again.
	lost, rebuilt []judge.Span
}

// playSites is play for a seed with two sites.
func playSites(t *testing.T, seed uint64, story *story) {
	r := rand.New(rand.NewPCG(seed, 0))
	p := newPlot(r, seed)
	story.tell("two sites, with the TTLs %v, the held levels %v, and each with %v", p.ttls, p.heldLevels, p.setup)
	for _, traffic := range p.setup.traffic {
		story.count(string(traffic))
	}
	clitest.New(t, commands) // hides the settings of whoever runs the test
	t.Setenv(cli.EnvName("timeout"), "")
	east, west := startSites(t, r, p, story)
	sites := []*site{east, west}

	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute) // ends calls that never get through
	end := time.Now().Add(p.active())
	changes, endChanges := context.WithDeadline(ctx, end)
	for _, s := range sites {
		op := &operator{ctx: ctx, changes: changes, story: story, nodes: s.everyNode(), hooks: httpFrom(s.network.newHost(), 10*time.Second),
			waiting: make(chan struct{}, 2), lastWait: end.Add(s.setup.memory() + rest), linked: true}
		s.fleet = &fleet{operator: op, setup: s.setup, readers: s.readers, network: s.network}
		s.quiet = &quiet{operator: op}
		s.fallBack()
	}
	stop := sync.OnceFunc(inOrder(endChanges, cancel, east.endRecords, west.endRecords, east.closeApps, west.closeApps))
	defer stop()
	west.fleet.doomed.Store(p.crisis == lostWithData)
	for _, s := range sites {
		s.addFixtures(r)
		if !s.fleet.doomed.Load() {
			s.registerFixtures()
		}
		s.startApps(r)
	}
	travellers := startTravellers(seed, east, west)
	defer east.director.repairAll()
	p.direct(r, east, west, end)

	time.Sleep(max(leastRest, time.Until(end.Add(leastRest))))
	for _, s := range sites {
		for _, t := range s.timeline.troubles {
			time.Sleep(time.Until(t.To.Add(rest)))
		}
		for _, hold := range s.holds() {
			time.Sleep(time.Until(hold.To))
		}
		for len(s.fleet.waiting) > 0 {
			time.Sleep(time.Second)
		}
		s.awaitTheDead()
	}
	time.Sleep(linkLag)
	east.auditMirror()
	west.auditMirror()
	story.tell("the end")
	east.ended, west.ended = time.Now(), time.Now()
	stop()
	for _, traveller := range travellers {
		traveller.judge(story)
	}
	judgeSites(east, west)
}

// startSites returns when both mirrors are live.
func startSites(t *testing.T, r *rand.Rand, p plot, story *story) (east, west *site) {
	east, west = &site{name: "east", only: "stock"}, &site{name: "west", only: "mail"}
	east.other, west.other = west, east
	network, shared := newNetwork(2*siteSize, p.setup.latency), &calendar{}
	for i, s := range []*site{east, west} {
		own := p.setupOf(i)
		s.ttl = p.ttls[i]
		rs := &readers{story: story, inTurn: true,
			services: append(servicesIn("", s.services()...), service{s.other.name, sharedService})}
		// Configurations do not cross, so the writers and the publisher have nothing to write.
		s.world = &world{t: t, site: s, setup: own, story: story, network: network, readers: rs, nodes: newNodes(own, story, network, rs),
			writers: &writers{}, publisher: &publisher{}}
		s.director = &director{world: s.world, calendar: shared, rand: branch(r), stepPrefix: s.name}
	}
	east.nodes.adoptAll(cluster.Start(t, siteSize, east.configure))
	east.createAccounts()
	east.admitOther()
	west.nodes.adoptAll(east.nodes.cluster.StartNeighbour(siteSize, west.configure))
	network.harm(bothWays(memnet.Link{Delay: siteDistance}, east.hosts(), west.hosts())...)
	network.origin = network.newHost()
	network.wires.SetOrigin(network.origin)
	east.nodes.cluster.Until("live mirrors", func() bool { return east.mirrorDiffers()+west.mirrorDiffers() == "" })
	east.timeline, west.timeline = newTimeline(siteSize), newTimeline(siteSize)
	return east, west
}

func (s *site) hosts() []netip.Addr { return s.network.nodes[s.setup.first:][:siteSize] }

func (s *site) configure(o *server.Options) {
	s.nodes.configure(o)
	attach := o.AdjustRaft
	o.AdjustRaft = func(raft *raftnode.Options) {
		attach(raft)
		raft.CommitTimeout = raft.ElectionTimeout / 2 // fewer empty appends save CPU time
	}
	o.Links = s.links(netip.MustParseAddrPort(o.HTTPAddr).Addr())
}
