package simulation

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/server"
)

// node is a machine for a member. Faults and operations overlap, so it runs only while none of them holds it.
type node struct {
	*cluster.Member
	index   int
	disk    *disk
	holds   int
	removed bool
	reader  *reader // nil while it is down
}

// nodes are the cluster. Only the director may use them.
type nodes struct {
	cluster  *cluster.Cluster
	story    *story
	network  *network
	readers  *readers
	settings settings
	disks    []disk
	all      []*node
	first    int // the index of all[0]
	// founding makes nodes start as the first node of a cluster that grew from one does.
	founding bool
	accounts bool
}

func nodeID(index int) string { return fmt.Sprint("n", index+1) }

func newNodes(s setup, story *story, network *network, readers *readers) *nodes {
	return &nodes{story: story, network: network, readers: readers, settings: s.settings, first: s.first, accounts: s.has(withAccounts), disks: make([]disk, s.size+s.spares)}
}

func (ns *nodes) adoptAll(c *cluster.Cluster) {
	ns.cluster = c
	for _, m := range c.Members() {
		ns.adopt(m)
	}
}

func (ns *nodes) configure(o *server.Options) {
	var index int
	for nodeID(index) != o.NodeID {
		index++
	}
	ns.settings.apply(o)
	o.Auth = ns.accounts
	if ns.founding {
		o.BootstrapExpect, o.Join = 1, nil
	}
	id, disk := o.NodeID, &ns.disks[index-ns.first]
	o.HTTPAddr, o.PushAddr, o.AdjustRaft = httpAddr(index), nodeHost(index).String()+":0", disk.attach
	o.Stdout = io.Discard
	o.Logger = hclog.New(&hclog.LoggerOptions{Name: id, Level: hclog.Debug, Output: ns.story, TimeFormat: "04:05.000"})
	o.Fatal = func(code int) { ns.story.check(judge.Reopens, false, "%s exits with %d", id, code) }
}

func (ns *nodes) adopt(m *cluster.Member) *node {
	n := &node{Member: m, index: ns.first + len(ns.all), disk: &ns.disks[len(ns.all)]}
	ns.all = append(ns.all, n)
	ns.network.rewire()
	n.reader = ns.readers.start(n.index, n.Node)
	return n
}

func (ns *nodes) add() *node {
	ns.story.tell("start %s", nodeID(len(ns.all)))
	return ns.adopt(ns.cluster.Add())
}

func (ns *nodes) at(index int) *node { return ns.all[index-ns.first] }

func (ns *nodes) canAdd() bool { return len(ns.all) < len(ns.disks) }

func (ns *nodes) members() []*node {
	return slices.DeleteFunc(slices.Clone(ns.all), func(n *node) bool { return n.removed })
}

// leader is the member that leads the highest term, or else the first. It only aims faults.
func (ns *nodes) leader() *node {
	leader, highest := ns.members()[0], uint64(0)
	for _, n := range ns.members() {
		if n.Node != nil {
			if _, term, self := n.Node.Raft().Leader(); self && term > highest {
				leader, highest = n, term
			}
		}
	}
	return leader
}

// stopTimeout is that of `rollcall serve`.
const stopTimeout = 10 * time.Second

// kill and stop end a node, and hold it until release.
func (ns *nodes) kill(n *node) { ns.hold(n, inOrder(n.Kill, func() { n.disk.kills.Add(1) })) }

func (ns *nodes) stop(n *node) {
	if n.disk.hanging.Load() > 0 { // it would wait for its disk, until a supervisor kills it
		ns.kill(n)
		return
	}
	ns.hold(n, func() {
		ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
		defer cancel()
		_ = n.Node.Stop(ctx) // the member's Stop gets the same error, and reports it
		n.Stop()
	})
}

func (ns *nodes) hold(n *node, end func()) {
	if n.holds++; n.Node != nil {
		end()
		n.reader.stop()
		n.reader = nil
	}
}

func (ns *nodes) release(n *node) {
	if n.holds--; n.holds > 0 {
		return
	}
	ns.story.tell("start %s", n.ID)
	defer func() { ns.story.check(judge.Reopens, n.reader != nil, "%s did not start", n.ID) }()
	n.Start() // ends the test if the node cannot open its files
	n.reader = ns.readers.start(n.index, n.Node)
}

func indexes(ns ...*node) (list []int) {
	for _, n := range ns {
		list = append(list, n.index)
	}
	return list
}

func without(ns []*node, but *node) []*node {
	return slices.DeleteFunc(slices.Clone(ns), func(n *node) bool { return n == but })
}
