//go:build linux

package robustness

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

const (
	// writeLimit is how long a ready node may take no write: time for an attempt that goes to a dead
	// leader, and for an election with a split vote.
	writeLimit = 4 * time.Second
	// attemptTimeout is how long a probe waits for one write before it sends another.
	attemptTimeout = 1500 * time.Millisecond
)

// recovered waits for the end of the fault and until all members serve and vote.
func (r *run) recovered() {
	r.healed()
	r.probeMembers()
	r.must("all members to be ready and to vote", r.whole)
}

// probeMembers writes through each running member as soon as it is ready. They are a majority, and
// no fault is in force.
func (r *run) probeMembers() {
	r.supervise()
	up := r.up()
	for _, n := range up {
		r.must(n.ID+" to listen", func() bool { return r.listens(n) })
	}
	// The node that returned comes first, before a write through another has woken anything up.
	if i := slices.Index(up, r.victim); i > 0 {
		up[0], up[i] = up[i], up[0]
	}
	for _, n := range up {
		if !r.stuck[n] && !r.await(func() bool { return n.Ready() && r.probe(n) }) {
			r.problem("%s does not become ready; %s", n.ID, r.conditions())
			r.stuck[n] = true
		}
	}
}

func (r *run) listens(n *nodes.Node) bool {
	_, err := status(r.ctx, n)
	return err == nil
}

// probe repeats a write for as long as the node stays ready, and reports whether one was taken.
func (r *run) probe(n *nodes.Node) bool {
	began, taken := r.now(), false
	for ready := true; ready; ready = n.Ready() && r.now()-began < 5*writeLimit {
		ctx, cancel := context.WithTimeout(r.ctx, attemptTimeout)
		taken = r.addEntry(ctx, n).Outcome == judge.OK
		if cancel(); taken {
			break
		}
		time.Sleep(pollPause)
	}
	p := judge.Probe{Node: n.ID, At: began, Took: r.now() - began, Limit: r.cluster.LimitSince(r.began.Add(began), writeLimit)}
	r.note("probe of %s: taken %t after %s", n.ID, taken, p.Took.Round(time.Millisecond))
	if !r.upgrading() { // the promise is this build's, and the previous release may be the leader
		r.update(func(record *judge.Record) { record.Probes = append(record.Probes, p) })
	}
	return taken
}

func (r *run) upgrading() bool {
	return slices.ContainsFunc(r.members, func(n *nodes.Node) bool { return n.Command[0] != r.opts.Binary })
}

// checkpoint holds the clients back and records what the cluster, each member and each watcher
// hold, once they agree or the patience is over.
func (r *run) checkpoint() judge.State {
	defer r.traffic.hold()()
	var c judge.Checkpoint
	var err error
	r.await(func() bool {
		c, err = r.look()
		return err == nil && len(c.Disagreements()) == 0
	})
	if err != nil {
		r.problem("no checkpoint: %v; %s", err, r.conditions())
		r.t.FailNow()
	}
	r.note("checkpoint: %d instances, %d disagreements", len(c.State), len(c.Disagreements()))
	r.update(func(record *judge.Record) { record.Checkpoints = append(record.Checkpoints, c) })
	return c.State
}

func (r *run) look() (c judge.Checkpoint, err error) {
	leader := r.leader()
	c = judge.Checkpoint{Call: r.now(), Lists: map[string]judge.State{}, Watched: map[string]judge.State{}, Digests: map[string]string{}}
	if c.State, err = readState(r.ctx, leader, true); err != nil {
		return c, err
	}
	c.Return = r.now()
	var verification apiv1.Verification
	if err := leader.Get(r.ctx, "/verification", &verification); err != nil {
		return c, err
	}
	for _, n := range r.members {
		if r.stuck[n] && !n.Ready() {
			continue // it has failed the run already
		}
		if c.Lists[n.ID], err = readState(r.ctx, n, false); err != nil {
			return c, err
		}
		c.Digests[n.ID] = ""
		if i := slices.IndexFunc(verification.Nodes, func(d apiv1.NodeDigest) bool { return d.ID == n.ID }); i >= 0 {
			c.Digests[n.ID] = verification.Nodes[i].Digest
		}
	}
	for _, w := range r.traffic.watchers {
		c.Watched[w.name] = w.list()
	}
	c.MissingBulk, err = r.missingBulk(leader)
	return c, err
}
