package simulation

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

// world is everything of one run.
type world struct {
	t        *testing.T
	setup    setup
	story    *story
	timeline *timeline
	network  *network
	nodes    *nodes
	site     *site // nil without a link

	readers   *readers
	writers   *writers
	fleet     *fleet
	quiet     *quiet
	failover  *failover // nil without withFallback
	publisher *publisher
	listeners []*listener
	guests    []*guest
	running   sync.WaitGroup

	ended time.Time
}

// play runs a seed inside memnet.Test, and leaves the verdict in the story.
func play(t *testing.T, seed uint64, story *story) {
	r := rand.New(rand.NewPCG(seed, 0))
	w := &world{t: t, setup: newSetup(r), story: story, readers: &readers{story: story}}
	w.readers.services = servicesIn(w.setup.namespace, busyServices...)
	if seed%2 == 0 {
		w.setup.traffic, w.readers.services = append(w.setup.traffic, withFallback), append(w.readers.services, service{w.setup.namespace, switchingService})
	}
	story.tell("%v", w.setup)
	for _, traffic := range w.setup.traffic {
		story.count(string(traffic))
	}
	clitest.New(t, commands) // hides the settings of whoever runs the test
	t.Setenv(cli.EnvName("timeout"), "")
	w.network = newNetwork(w.setup.size+w.setup.spares, w.setup.latency)
	w.nodes = newNodes(w.setup, story, w.network, w.readers)
	w.nodes.adoptAll(cluster.Start(t, w.setup.size, w.nodes.configure))
	w.network.origin = w.network.newHost()
	w.network.wires.SetOrigin(w.network.origin)
	w.createAccounts()
	w.timeline = newTimeline(w.setup.size)

	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute) // ends calls that never get through
	end := time.Now().Add(active)
	changes, endChanges := context.WithDeadline(ctx, end)
	stop := sync.OnceFunc(inOrder(endChanges, cancel, w.stopClients))
	defer stop()
	w.startClients(ctx, changes, r)
	racers := w.startRaces(changes, seed)
	d := &director{world: w, rand: branch(r), calendar: &calendar{}}
	defer d.repairAll()
	d.direct(end)
	time.Sleep(max(rest, time.Until(end.Add(rest))))
	for len(w.fleet.waiting) > 0 {
		time.Sleep(time.Second)
	}
	w.awaitTheDead()
	story.tell("the end")
	w.ended = time.Now()
	stop()
	w.writers.audit(story, indexes(w.nodes.members()...))
	racers.judgeRaces()
	w.judge()
}

// repairAll keeps all appointments. It also lets the nodes and clients of a run that was given up end.
func (d *director) repairAll() {
	for len(d.agenda) > 0 {
		d.keepNext()
	}
}

func (w *world) everyNode() (all []int) {
	for i := range w.setup.size + w.setup.spares {
		all = append(all, w.setup.first+i)
	}
	return all
}

func (w *world) startClients(ctx, changes context.Context, r *rand.Rand) {
	w.writers = w.newWriters(r)
	op := &operator{ctx: ctx, changes: changes, story: w.story, nodes: w.everyNode(), hooks: httpFrom(w.network.newHost(), 10*time.Second),
		waiting: make(chan struct{}, waitsAtOnce), lastWait: time.Now().Add(active + w.setup.memory() + rest)}
	w.fleet = &fleet{operator: op, setup: w.setup, readers: w.readers, network: w.network}
	w.quiet = startQuiet(op, w.setup, branch(r))
	if w.setup.has(withFallback) {
		own := branch(r)
		w.failover = startFailover(op, w.setup)
		w.running.Go(func() { w.failover.live(own) })
	}
	var steadyHosts []netip.Addr
	for slot, a := range w.fleet.launchFirst(r) {
		own := branch(r)
		w.running.Go(func() { a.live(own) })
		if slot < len(sdks) {
			steadyHosts = append(steadyHosts, a.host)
		}
	}
	forWriters := branch(r)
	w.running.Go(func() { w.writers.run(changes, forWriters) })
	w.startConfigs(ctx, changes, branch(r), steadyHosts)
	w.startGuests(ctx, branch(r))
}

// stopClients ends the records of all lists first, since the applications' instances leave with them.
func (w *world) stopClients() {
	w.endRecords()
	w.closeApps()
	w.stopConfigs()
	w.writers.client.CloseIdleConnections()
}

func (w *world) endRecords() {
	for _, n := range w.nodes.all {
		if n.reader != nil {
			n.reader.stop()
			n.reader.left = false
		}
	}
	w.running.Wait()
	w.quiet.running.Wait()
	w.writers.running.Wait()
	for _, a := range w.fleet.apps {
		if !a.gone() {
			a.endRecords()
		}
	}
}

func (w *world) closeApps() {
	for _, a := range w.fleet.apps {
		if !a.gone() {
			a.discovery.Close()
		}
	}
	w.fleet.hooks.CloseIdleConnections()
}
