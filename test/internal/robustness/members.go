//go:build linux

package robustness

import (
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// foundingWait is how long an empty node listens for its old cluster.
const foundingWait = 4 * time.Second

// join starts the nodes that are no members yet.
func (r *run) join() {
	for _, n := range r.cluster.Others(r.subject) {
		if !r.wanted[n] {
			r.start(n)
		}
	}
	r.startSubject()
	r.members = slices.Clone(r.cluster.Nodes())
	r.admitted()
}

// admitted passes the points at which the leader takes a node in.
func (r *run) admitted() {
	r.at(plan.Admitted, r.logged("taking node in"))
	r.at(plan.Recorded, r.logged("member changed"))
}

// remove removes the subject while it runs, checks the others, and lets it back in.
func (r *run) remove() {
	query, others := "?id="+r.subject.ID, r.cluster.Others(r.subject)
	r.send(others[r.step.Pick%len(others)], "/members/remove"+query)
	r.at(plan.Requested, nil)
	r.at(plan.Recorded, r.logged("member changed"))
	r.healed()
	r.requests.Wait()
	r.insist("/members/remove"+query, true)
	r.members = others
	r.recovered()
	r.checkpoint()
	r.insist("/members/allow"+query, false)
	r.members = slices.Clone(r.cluster.Nodes())
	r.at(plan.Allowed, nil)
}

// insist repeats a change until the leader says that the subject is removed, or that it is not.
func (r *run) insist(route string, removed bool) {
	r.must(route, func() bool {
		var members apiv1.Members
		leader := r.leader()
		if leader.Get(r.ctx, "/members?consistency=linearizable", &members) != nil {
			return false
		}
		if removed == slices.ContainsFunc(members.Items, func(m apiv1.Member) bool { return m.ID == r.subject.ID && m.State == "removed" }) {
			return true
		}
		r.note("%s on %s: %s", route, leader.ID, describe(leader.Administer(r.ctx, http.MethodPost, route, "")))
		return false
	})
}

// wipe is the runbook for a lost disk: start the node as before, with an empty directory.
func (r *run) wipe() {
	n := r.subject
	r.kill(n)
	n.Wipe()
	r.pass(r.step.Downtime)
	alone := r.schedule.Grown && n == r.cluster.Nodes()[0]
	cutOff := alone && r.step.Fault == plan.Partition && r.victim == n
	if cutOff { // it may found a cluster, whose answers are no part of the history
		r.traffic.avoided.Store(n, true)
	}
	r.retrace()
	r.at(plan.Down, nil)
	r.startEmpty(n)
	r.at(plan.Started, func() bool { return r.listens(n) })
	r.admitted()
	r.healed()
	if !r.rejoined(n) {
		r.dissolve(n)
	}
	r.traffic.avoided.Delete(n)
}

func (r *run) startEmpty(n *nodes.Node) {
	r.start(n)
	r.update(func(record *judge.Record) {
		record.Waits = append(record.Waits, judge.Span{Node: n.ID, From: r.now(), Until: r.now() + foundingWait})
	})
}

// rejoined waits until an emptied node has a cluster id, and reports whether it is the old one.
func (r *run) rejoined(n *nodes.Node) bool {
	var s apiv1.Status
	r.must(n.ID+" to find a cluster", func() bool {
		s, _ = status(r.ctx, n)
		return s.ClusterID != "" || !n.Running() && r.traffic.avoids(n)
	})
	return s.ClusterID == r.record.Cluster
}

// dissolve expects the founder of a second cluster to stop serving now that it meets the first,
// and empties it again.
func (r *run) dissolve(n *nodes.Node) {
	r.traffic.monitor(r.ctx, n, "")
	r.must(n.ID+" to stop serving its second cluster", func() bool { return !n.Ready() && !serves(r.ctx, n) })
	r.kill(n)
	n.Wipe()
	r.startEmpty(n)
	if !r.rejoined(n) {
		r.traffic.monitor(r.ctx, n, "")
		r.problem("%s does not rejoin although nothing is wrong", n.ID)
		r.t.FailNow()
	}
}
