//go:build linux

package robustness

import (
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// pointPatience bounds the wait for a point. The fault then strikes all the same.
const pointPatience = 15 * time.Second

// exitTime bounds the time from freeing a disk until the supervisor sees that the process has ended.
const exitTime = 2 * time.Second

// fullDiskExits are the exit codes of a node that could not start, write or join.
var fullDiskExits = []int{1, 70, 72}

// Strike is a fault that was injected. Reached tells whether its point was observed.
type Strike struct {
	Step    plan.Step
	Reached bool
}

// scene is a step with nodes in its roles.
type scene struct {
	step            plan.Step
	subject, victim *nodes.Node
	traces          map[*nodes.Node]*nodes.Trace // since the step began
	pending         bool                         // its fault is still to come
}

// fault is a fault in force.
type fault struct {
	kind   plan.Fault
	victim *nodes.Node
	began  time.Duration
	until  time.Time
}

func (r *run) cast(step plan.Step) {
	leader := r.leader()
	followers := r.cluster.Others(leader)
	r.scene = scene{step: step, subject: leader, victim: leader, pending: true}
	if step.Operation == plan.Add {
		r.subject = r.cluster.Nodes()[r.schedule.Size-1]
	} else if step.Subject == plan.Follower {
		r.subject = followers[step.Pick%len(followers)]
	}
	switch step.Victim {
	case plan.Subject:
		r.victim = r.subject
	case plan.Follower:
		followers = slices.DeleteFunc(followers, func(n *nodes.Node) bool { return n == r.subject })
		r.victim = followers[step.Pick%len(followers)]
	}
	r.note("the leader is %s, the subject %s, the victim %s", leader.ID, r.subject.ID, r.victim.ID)
	r.retrace()
}

// retrace forgets what the nodes have logged and stored so far.
func (r *run) retrace() {
	r.traces = map[*nodes.Node]*nodes.Trace{}
	for _, n := range r.cluster.Nodes() {
		r.traces[n] = n.Trace()
	}
}

// logged is the condition that some node has logged one of the texts.
func (r *run) logged(texts ...string) func() bool {
	return func() bool {
		return slices.ContainsFunc(r.cluster.Nodes(), func(n *nodes.Node) bool { return r.traces[n].Logged(texts...) })
	}
}

// at marks a point of an operation. If the step's fault belongs there, at waits until reached holds
// and injects it; a nil condition holds at once. The operation goes on while the fault lasts.
func (r *run) at(point plan.Point, reached func() bool) {
	if !r.pending || point != r.step.Point {
		return
	}
	seen := true
	for deadline := time.Now().Add(pointPatience); seen && reached != nil && !reached(); time.Sleep(time.Millisecond) {
		seen = time.Now().Before(deadline)
	}
	r.strike()
	r.note("%s of %s at %q (observed: %t)", r.step.Fault, r.victim.ID, point, seen)
	r.struck = append(r.struck, Strike{r.step, seen})
}

func (r *run) strike() {
	kind := r.step.Fault
	if !r.victim.Running() && (kind == plan.Kill || kind == plan.Pause) {
		r.victim = r.leader() // the operation has stopped the victim
	}
	n := r.victim
	// A partition or a full disk takes longer to make than some points last.
	n.SignalIfRunning(syscall.SIGSTOP)
	r.pending, r.fault = false, &fault{kind: kind, victim: n, began: r.now()}
	switch kind {
	case plan.Kill:
		n.Kill()
	case plan.Partition:
		r.network.Isolate(slices.Index(r.cluster.Nodes(), n))
	case plan.DiskFull:
		n.FillDisk()
	}
	if kind != plan.Pause {
		n.SignalIfRunning(syscall.SIGCONT)
	}
	r.fault.until = time.Now().Add(r.step.Outage)
}

// suffers reports whether a fault of one of the kinds is in force on the node.
func (r *run) suffers(n *nodes.Node, kinds ...plan.Fault) bool {
	return r.fault != nil && r.fault.victim == n && slices.Contains(kinds, r.fault.kind)
}

// heal ends the fault. A node may end on a full disk, though not by a panic.
func (r *run) heal() {
	f, n := r.fault, r.fault.victim
	r.fault = nil
	switch f.kind {
	case plan.Pause:
		n.SignalIfRunning(syscall.SIGCONT)
	case plan.Partition:
		r.update(func(record *judge.Record) {
			record.Partitions = append(record.Partitions, judge.Span{Node: n.ID, From: f.began, Until: r.now()})
		})
		r.network.Heal()
	case plan.DiskFull:
		n.FreeDisk()
		r.freed[n] = time.Now()
		if strings.Contains(n.Log(), "\npanic: ") {
			r.problem("%s panicked on a full disk", n.ID)
		}
	}
	r.note("end of the %s of %s", f.kind, n.ID)
	if r.wanted[n] && !n.Running() && (f.kind == plan.Kill || f.kind == plan.DiskFull) {
		r.start(n)
	}
}

// endedOfFullDisk reports whether a node's process failed on the full disk, and was still exiting when the disk was freed.
func (r *run) endedOfFullDisk(n *nodes.Node) bool {
	if time.Since(r.freed[n]) > exitTime {
		return false
	}
	if !slices.Contains(fullDiskExits, n.Exit(time.Second)) {
		return false
	}
	return strings.Contains(fatalMessage(n.Log()), syscall.ENOSPC.Error())
}

// fatalMessage is the end of a log, from the last message that gives the cause of an exit.
func fatalMessage(log string) string {
	log = "\n" + log // the message may be the first line
	fromCommand := strings.LastIndex(log, "\nrollcall: ")
	fromNode := strings.LastIndex(log, "cannot go on: ")
	start := max(fromCommand, fromNode)
	if start < 0 {
		return ""
	}
	return log[start:]
}

// healed waits for the end of the fault.
func (r *run) healed() { r.await(func() bool { return r.fault == nil }) }
