package simulation

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// fault is something that goes wrong for a while.
type fault struct {
	name   string
	inject func(w *world, t target) (repair func())

	betweenNodes, hitsClient, fillsShare, restarts bool
	// outrunsLog is set if a follower misses more entries than the leader keeps.
	outrunsLog bool
	// refusesAppends is set if the node responds to its leader, but stores nothing.
	refusesAppends bool
	// hitsLeader is set if it would change nothing at a follower.
	hitsLeader bool
	// hitsHeartbeats chooses a client of Java 1.4.
	hitsHeartbeats bool
	// resetsClient is set if a gRPC client learns at once that its connection is gone.
	resetsClient bool
	// silent is set if the node's clients get no sign of it.
	silent bool
	// least, unless 0, is how long it lasts at least. It then lasts at most half as long again.
	least time.Duration
}

// target is whom a fault may hit.
type target struct {
	victim, other *node // other is the victim in a cluster of one
	leads         bool
	client        *app
}

// aim prefers the leader, and for a client's fault the node that it is connected to.
func (w *world) aim(r *rand.Rand, f fault) target {
	members, leader := w.nodes.members(), w.nodes.leader()
	t := target{victim: pick(r, leader, pick(r, members...)), client: w.fleet.anyApp(r)}
	if node := w.fleet.everyApp()[slices.Index(sdks, sdkmodel.Python)].node(); f.silent && node != nowhere && !w.nodes.at(node).removed {
		t.victim = pick(r, t.victim, w.nodes.at(node), w.nodes.at(node)) // whose client needs longest to move
	}
	if f.hitsHeartbeats {
		t.client = w.fleet.everyApp()[slices.Index(sdks, sdkmodel.Java1)]
	}
	if f.hitsLeader {
		t.victim = leader
	}
	if f.outrunsLog {
		t.victim = pick(r, without(members, leader)...)
	}
	t.other, t.leads = t.victim, t.victim == leader
	if others := without(members, t.victim); len(others) > 0 {
		t.other = pick(r, others...)
	}
	return t
}

func (t target) describe(f fault) string {
	if f.hitsClient {
		return fmt.Sprintf("%s, whose node is %s", t.client.name, nodeID(t.clientsNode()))
	}
	return fmt.Sprintf("%s, leader %t, other %s", t.victim.ID, t.leads, t.other.ID)
}

func (t target) clientsNode() int {
	if node := t.client.node(); node != nowhere {
		return node
	}
	return t.victim.index
}

var (
	dropping  = memnet.Link{Drop: true}
	resetting = memnet.Link{Reset: true}
	distant   = memnet.Link{Delay: 100 * time.Millisecond, Jitter: 100 * time.Millisecond}
	congested = memnet.Link{Delay: 800 * time.Millisecond}
)

// direction says which packets of a host a fault hits.
type direction int

const (
	outgoing direction = 1 << iota
	incoming
	both = outgoing | incoming
)

func (d direction) damages(l memnet.Link, host netip.Addr, others []int) (damages []*damage) {
	one, many := []netip.Addr{host}, []netip.Addr{}
	for _, n := range others {
		many = append(many, nodeHost(n))
	}
	if d&outgoing != 0 {
		damages = append(damages, &damage{one, many, l})
	}
	if d&incoming != 0 {
		damages = append(damages, &damage{many, one, l})
	}
	return damages
}

var faults = []fault{
	{name: "kill a node", restarts: true, inject: func(w *world, t target) func() { return w.takeDown(w.nodes.kill, t.victim) }},
	{name: "stop a node", restarts: true, inject: func(w *world, t target) func() { return w.takeDown(w.nodes.stop, t.victim) }},
	{name: "kill all nodes", restarts: true, inject: func(w *world, _ target) func() { return w.takeDown(w.nodes.kill, w.nodes.members()...) }},
	{name: "a node's host dies", silent: true, restarts: true, inject: func(w *world, t target) func() { return w.powerOff(t.victim) }},
	{name: "a node's host is cut off", silent: true, betweenNodes: true, inject: func(w *world, t target) func() { return w.unplug(t.victim, true) }},
	{name: "partition a node from its peers", betweenNodes: true, inject: toPeers(dropping, both)},
	{name: "drop what a node sends to peers", betweenNodes: true, inject: toPeers(dropping, outgoing)},
	{name: "drop what peers send to a node", betweenNodes: true, inject: toPeers(dropping, incoming)},
	{name: "reset a node's peer connections", betweenNodes: true, inject: toPeers(resetting, both)},
	{name: "partition a follower until it needs a snapshot", betweenNodes: true, outrunsLog: true, least: 4 * time.Second, inject: func(w *world, t target) func() {
		w.quiet.outrun(t.other.index)
		return toPeers(resetting, both)(w, t)
	}},
	{name: "delay a node by 100 to 200 ms", betweenNodes: true, inject: func(w *world, t target) func() {
		began := time.Now()
		return inOrder(w.network.harm(both.damages(distant, nodeHost(t.victim.index), w.everyNode())...),
			func() { w.timeline.noteDistant(t.victim.index, since(began)) })
	}},
	{name: "delay what a node sends by 800 ms", betweenNodes: true, inject: toPeers(congested, outgoing)},
	{name: "cut one link between nodes", betweenNodes: true, inject: toOther(both)},
	{name: "cut one direction between nodes", betweenNodes: true, inject: toOther(outgoing)},
	{name: "partition a client from all nodes", hitsClient: true, inject: toClient(dropping, both, true)},
	{name: "partition a client from its node", hitsClient: true, inject: toClient(dropping, both, false)},
	{name: "drop what a client sends", hitsClient: true, inject: toClient(dropping, outgoing, true)},
	{name: "drop what a client's node sends to it", hitsClient: true, inject: toClient(dropping, incoming, false)},
	{name: "reset a client's connections", hitsClient: true, resetsClient: true, inject: toClient(resetting, both, false)},
	{name: "stop a client's heartbeats until after an election", betweenNodes: true, hitsClient: true, hitsHeartbeats: true, least: 18 * time.Second,
		inject: func(w *world, t target) func() { return inOrder(w.handOver, toClient(resetting, both, true)(w, t)) }},
	{name: "delay a client by 100 to 200 ms", hitsClient: true, inject: toClient(distant, both, true)},
	{name: "nearly full disk", hitsLeader: true, least: 12 * time.Second, inject: onDisk(func(d *disk) *atomic.Int32 { return &d.low }, 3*time.Second)},
	{name: "full disk", refusesAppends: true, inject: onDisk(func(d *disk) *atomic.Int32 { return &d.full }, 3*time.Second)},
	{name: "failing disk", refusesAppends: true, inject: onDisk(func(d *disk) *atomic.Int32 { return &d.failing }, 3*time.Second)},
	{name: "slow disk", inject: func(_ *world, t target) func() { return raise(&t.victim.disk.slow) }},
	{name: "hanging disk", inject: onDisk(func(d *disk) *atomic.Int32 { return &d.hanging }, 6*time.Second)},
	{name: "fill the request memory", fillsShare: true, inject: crowd(holdBodies)},
	{name: "fill the subscription memory", fillsShare: true, inject: crowd(holdSubscriptions)},
}

func inOrder(steps ...func()) func() {
	return func() {
		for _, step := range steps {
			step()
		}
	}
}

// begin records a fault of some nodes. If they are followers of a settled cluster, the others must not notice it.
func (w *world) begin(t trouble) (end func()) {
	t.followers = !slices.Contains(t.nodes, w.nodes.leader().index) && within(w.timeline.working(), since(time.Now()))
	return w.timeline.begin(t)
}

// handOver asks for another leader once. That may fail during another fault.
func (w *world) handOver() {
	defer w.timeline.begin(trouble{})()
	rollcall("members", "transfer-leader", addrFlag(w.nodes.leader().index))
}

// takeDown ends nodes until they are released.
func (w *world) takeDown(end func(*node), victims ...*node) (release func()) {
	over := w.begin(trouble{nodes: indexes(victims...), down: true, held: true})
	t := w.timeline.troubles[len(w.timeline.troubles)-1]
	t.planned = true
	for _, n := range victims {
		ran := n.Node != nil
		kills := n.disk.kills.Load()
		end(n)
		t.planned = t.planned && ran && n.disk.kills.Load() == kills
		t.stopTook = time.Since(t.From)
	}
	return func() {
		for _, n := range victims {
			w.nodes.release(n)
		}
		over()
	}
}

// unplug makes a node's host silent.
func (w *world) unplug(n *node, runsOn bool) (plugIn func()) {
	steps := []func(){w.network.harm(silence(nodeHost(n.index))...), w.begin(trouble{nodes: indexes(n), behind: runsOn, silent: true, isolated: true})}
	for _, a := range w.fleet.everyApp() {
		// docs/instances.md: Java 1.4 waits 50 s for a request that is under way, and sends no heartbeat meanwhile.
		if a.awaits(n.index) {
			steps = append(steps, w.timeline.beginCut(cut{host: a.host, nodes: indexes(n), hangs: true}))
		}
	}
	return inOrder(steps...)
}

// powerOff kills a node without a word to those who are connected to it.
func (w *world) powerOff(n *node) (powerOn func()) {
	return inOrder(w.unplug(n, false), w.takeDown(w.nodes.kill, n))
}

func toPeers(l memnet.Link, d direction) func(*world, target) func() {
	return func(w *world, t target) func() {
		return inOrder(w.network.harm(d.damages(l, nodeHost(t.victim.index), w.everyNode())...),
			w.begin(trouble{nodes: indexes(t.victim), behind: true, isolated: d&outgoing != 0 && l != congested, congested: l == congested}))
	}
}

func toOther(d direction) func(*world, target) func() {
	return func(w *world, t target) func() {
		return inOrder(w.network.harm(d.damages(dropping, nodeHost(t.victim.index), indexes(t.other))...),
			w.timeline.begin(trouble{nodes: indexes(t.victim, t.other), linkOnly: true, behind: true}))
	}
}

func toClient(l memnet.Link, d direction, allNodes bool) func(*world, target) func() {
	return func(w *world, t target) func() {
		nodes := []int{t.clientsNode()}
		if allNodes {
			nodes = w.everyNode()
		}
		repair := w.network.harm(d.damages(l, t.client.host, nodes)...)
		if !l.Drop && !l.Reset {
			began := time.Now()
			return inOrder(repair, func() { w.timeline.far[t.client.host] = append(w.timeline.far[t.client.host], since(began)) })
		}
		return inOrder(repair, w.timeline.beginCut(cut{host: t.client.host, nodes: nodes, resets: l.Reset, hangs: slices.ContainsFunc(nodes, t.client.awaits)}))
	}
}

func onDisk(counter func(*disk) *atomic.Int32, unnoticed time.Duration) func(*world, target) func() {
	return func(w *world, t target) func() {
		return inOrder(raise(counter(t.victim.disk)), w.begin(trouble{nodes: indexes(t.victim), behind: true, unnoticed: unnoticed}))
	}
}

func raise(counter *atomic.Int32) (lower func()) {
	counter.Add(1)
	return func() { counter.Add(-1) }
}
