//go:build linux

package robustness

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// pollPause is between two looks at something that is waited for.
const pollPause = 50 * time.Millisecond

// await polls cond until it holds or the patience is over, which counts from the end of the fault.
func (r *run) await(cond func() bool) bool {
	for since := time.Now(); !cond(); time.Sleep(pollPause) {
		if r.supervise(); r.fault != nil {
			since = time.Now()
		}
		if time.Since(since) > r.cluster.LimitSince(since, wait.Patience) {
			return false
		}
	}
	return true
}

// must is await for something without which the run cannot go on.
func (r *run) must(what string, cond func() bool) {
	if !r.await(cond) {
		r.problem("waited in vain for %s; %s", what, r.conditions())
		r.t.FailNow()
	}
}

// pass lets time go by.
func (r *run) pass(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(pollPause) {
		r.supervise()
	}
}

// supervise ends the fault when it is due, and restarts nodes that have ended by themselves.
func (r *run) supervise() {
	if r.fault != nil && time.Now().After(r.fault.until) {
		r.heal()
	}
	for _, n := range r.cluster.Nodes() {
		if !r.wanted[n] || n.Running() || r.suffers(n, plan.Kill, plan.DiskFull) || r.traffic.avoids(n) {
			continue
		}
		if r.endedOfFullDisk(n) {
			r.note("%s ended on the full disk with exit code %d", n.ID, n.Exit(time.Second))
			r.start(n)
			continue
		}
		r.problem("%s ended with exit code %d", n.ID, n.Exit(time.Second))
		if r.stuck[n] {
			r.t.FailNow()
		}
		r.stuck[n] = true
		delete(r.freed, n)
		n.Start()
	}
}

// start runs a node, after the end of a fault that keeps it from running.
func (r *run) start(n *nodes.Node) {
	r.await(func() bool { return !r.suffers(n, plan.Kill) })
	r.note("start %s", n.ID)
	r.wanted[n] = true
	delete(r.freed, n) // the new process has never had the full disk
	n.Start()
}

func (r *run) kill(n *nodes.Node) {
	r.note("kill %s", n.ID)
	r.wanted[n] = false
	n.Kill()
}

// stop ends a node in order.
func (r *run) stop(n *nodes.Node) {
	r.note("stop %s", n.ID)
	r.wanted[n] = false
	n.SignalIfRunning(syscall.SIGTERM)
	if n == r.subject {
		r.at(plan.Stopping, nil)
	}
	r.must(n.ID+" to stop", func() bool { return !n.Running() })
}

// up are the members whose process runs and is not under a fault.
func (r *run) up() []*nodes.Node {
	return slices.DeleteFunc(slices.Clone(r.members), func(n *nodes.Node) bool {
		return !r.wanted[n] || !n.Running() || r.suffers(n, plan.Faults...)
	})
}

// leader waits for a member that calls itself the leader.
func (r *run) leader() (leader *nodes.Node) {
	r.must("a leader", func() bool {
		for _, leader = range r.up() {
			if s, err := status(r.ctx, leader); err == nil && s.Leader == leader.ID && s.ClusterID == r.record.Cluster {
				return true
			}
		}
		return false
	})
	return leader
}

// whole reports whether all members are ready, and agree that they and nobody else vote.
func (r *run) whole() bool {
	for _, n := range r.members {
		if r.stuck[n] {
			continue
		}
		s, err := status(r.ctx, n)
		voters := 0
		for _, m := range s.Members {
			if m.Voter {
				voters++
			}
		}
		if err != nil || !s.Ready || s.Leader == "" || voters != len(r.members) || len(s.LevelWaitsFor) > 0 && !r.upgrading() {
			return false
		}
	}
	return true
}

// conditions is what the nodes say about themselves.
func (r *run) conditions() string {
	var said []string
	for _, n := range r.cluster.Nodes() {
		switch s, err := status(r.ctx, n); {
		case err != nil:
			said = append(said, n.ID+": "+err.Error())
		case !s.Ready:
			said = append(said, n.ID+": "+s.NotReady)
		default:
			said = append(said, n.ID+": ready, "+s.State)
		}
	}
	return strings.Join(said, "; ")
}
