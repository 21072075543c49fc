package simulation

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// operation is a runbook of docs/runbooks.md or of the guide.
type operation struct {
	name string
	// do reports whether the cluster allowed the operation at this point.
	do func(d *director) bool
	// takes is about how long it lasts without faults. The next round is planned for after that.
	takes time.Duration

	leastSize       int
	adds, needsCalm bool
	keepsNodes      bool // starts and stops none
}

const restoring = "back up and restore"

var operations = []operation{
	{name: "transfer the leadership", leastSize: 3, keepsNodes: true, do: (*director).transfer, takes: time.Second},
	{name: restartingInTurn, do: (*director).restartInTurn, takes: 12 * time.Second},
	{name: "add a member", leastSize: 3, adds: true, do: (*director).addMember, takes: 3 * time.Second},
	{name: "remove a member", leastSize: 3, adds: true, do: (*director).shrink, takes: 10 * time.Second},
	{name: "replace a disk", leastSize: 3, do: (*director).replaceDisk, takes: 10 * time.Second},
	{name: "replace a machine", leastSize: 3, adds: true, do: (*director).replaceMachine, takes: 15 * time.Second},
	{name: "rebalance the clients", leastSize: 3, keepsNodes: true, do: (*director).rebalance, takes: 5 * time.Second},
	{name: restoring, keepsNodes: true, do: (*director).restore, takes: 10 * time.Second},
	{name: "recover from a lost majority", leastSize: 3, needsCalm: true, do: (*director).recoverSurvivor, takes: 25 * time.Second},
}

func (d *director) operate(op operation) {
	step := d.nextStep()
	own := *d
	own.rand = branch(d.rand)
	if !d.story.plays(step) {
		return
	}
	d.story.tell("step %s: %s", step, op.name)
	if op.do(&own) {
		d.story.count(op.name)
	}
	d.story.tell("end of: %s", op.name)
}

// patience is how long a step of an operation may take once the faults have been repaired.
const patience = 30 * time.Second

// persist repeats a step, as an operator would, and ends the run if that does not help.
func (d *director) persist(step func() (done bool, why string)) {
	for healed := time.Now(); ; d.wait(time.Second) {
		if len(d.agenda) > 0 {
			healed = d.agenda[len(d.agenda)-1].at
		}
		done, why := step()
		if done || time.Since(healed) > patience {
			if d.story.check(judge.Available, done, "an operation is stuck: %s", why); !done {
				d.judgeNodes() // a second cluster, say, is the cause
				d.t.FailNow()
			}
			return
		}
	}
}

// command runs a command line once, against all members.
func (d *director) command(args ...string) (r clitest.Result) {
	addr := addrFlag(indexes(d.nodes.members()...)...)
	d.await(func() { r = rollcall(append(args, addr)...) })
	if !slices.Contains(args, "-o") {
		d.story.tell("rollcall %s: exit code %d %.200q", strings.Join(args, " "), r.Code, r.Stderr)
	}
	return r
}

func (d *director) must(args ...string) {
	d.persist(func() (bool, string) { return d.succeeds(args...) })
}

func (d *director) succeeds(args ...string) (done bool, why string) {
	r := d.command(args...)
	return r.Code == cli.ExitOK, "rollcall " + strings.Join(args, " ") + ": " + r.Stderr
}

// awaitVoters waits until `rollcall members` shows nodes as healthy voters.
func (d *director) awaitVoters(nodes ...*node) {
	d.persist(func() (bool, string) {
		var members apiv1.Members
		r := d.command("members", "-o", "json")
		if err := json.Unmarshal([]byte(r.Stdout), &members); err != nil {
			return false, r.Stderr
		}
		return !slices.ContainsFunc(nodes, func(n *node) bool {
			return !slices.ContainsFunc(members.Items, func(m apiv1.Member) bool { return m.ID == n.ID && m.Voter && m.Healthy })
		}), r.Stdout
	})
}

// transfer records each attempt on its own. Over slow links one that timed out still takes effect, so each can begin an election.
func (d *director) transfer() bool {
	d.writers.burst(d.rand)
	d.persist(func() (bool, string) {
		defer d.timeline.begin(trouble{})()
		return d.succeeds("members", "transfer-leader")
	})
	return true
}

// restartInTurn also lets a held feature level rise.
func (d *director) restartInTurn() bool {
	held := d.nodes.settings.heldLevel != 0
	d.nodes.settings.heldLevel = 0
	for _, n := range d.nodes.members() {
		release := d.takeDown(d.nodes.stop, n)
		d.wait(between(d.rand, 0, 3*time.Second))
		release()
		d.startWait(d.rand, waitAtRestart)
		d.awaitVoters(n)
	}
	if held {
		d.awaitNewestLevel()
	}
	return true
}

func (d *director) addMember() bool {
	if !d.nodes.canAdd() {
		return false
	}
	defer d.timeline.begin(trouble{nodes: []int{len(d.nodes.all)}, down: true})()
	d.awaitVoters(d.nodes.add())
	d.timeline.setVoters(len(d.nodes.members()))
	return true
}

// shrink leaves at least three members. The removed one runs on for a while.
func (d *director) shrink() bool {
	if len(d.nodes.members()) <= 3 && !d.addMember() {
		return false
	}
	n := pick(d.rand, d.nodes.leader(), pick(d.rand, d.nodes.members()...))
	defer d.timeline.begin(trouble{nodes: indexes(n), behind: true})()
	d.remove(n)
	d.wait(between(d.rand, 0, 10*time.Second))
	d.nodes.stop(n)
	d.timeline.begin(trouble{nodes: indexes(n), down: true})()
	return true
}

func (d *director) remove(n *node) {
	d.timeline.setVoters(len(d.nodes.members()) - 1)
	d.must("members", "remove", n.ID)
	n.removed = true
	d.timeline.removed[n.index] = time.Now()
}

func (d *director) replaceDisk() bool {
	n := pick(d.rand, d.nodes.leader(), pick(d.rand, d.nodes.members()...))
	defer d.timeline.begin(trouble{nodes: indexes(n), down: true})()
	release := d.takeDown(d.nodes.kill, n)
	n.Wipe()
	d.wait(between(d.rand, 0, 10*time.Second))
	// Without --join it depends on a call from a member, which a fault could prevent.
	d.nodes.founding = len(d.agenda) == 0
	release()
	d.nodes.founding = false
	d.awaitVoters(n)
	return true
}

// replaceMachine leaves the lost address in the clients' lists. It is silent at first, and then refuses connections.
func (d *director) replaceMachine() bool {
	if !d.nodes.canAdd() {
		return false
	}
	n := pick(d.rand, d.nodes.leader(), pick(d.rand, d.nodes.members()...))
	powerOn := d.powerOff(n)
	d.nodes.kill(n) // for good
	d.wait(between(d.rand, 0, 15*time.Second))
	d.remove(n)
	d.addMember()
	powerOn()
	return true
}

// rebalance may fail, since it moves nobody while a member is away.
func (d *director) rebalance() bool {
	began := time.Now()
	r := d.command("clients", "rebalance")
	d.timeline.moves = append(d.timeline.moves, judge.Span{From: began, To: time.Now()})
	return r.Code == cli.ExitOK
}

// restore puts back a backup of some seconds ago. The publisher waits during both commands, so that the contents are known.
func (d *director) restore() bool {
	dir := d.t.TempDir()
	file := filepath.Join(dir, "backup")
	timed := func(args ...string) judge.Span {
		began := time.Now()
		d.must(args...)
		return judge.Span{From: began, To: time.Now()}
	}
	var r restore
	d.await(d.failover.beforeBackup)
	d.withoutPublisher(func() { r.save = timed("backup", "save", file, "--yes") })
	d.await(d.quiet.afterBackup)
	d.await(d.failover.afterBackup)
	d.wait(between(d.rand, time.Second, 10*time.Second))
	d.withoutPublisher(func() {
		defer d.timeline.begin(trouble{})()
		r.restore = timed("backup", "restore", file, "--yes", "--undo-file", filepath.Join(dir, "undo"))
		d.publisher.restored(r)
	})
	d.quiet.restored(r.restore)
	d.failover.restored(r.restore)
	d.timeline.restores = append(d.timeline.restores, r)
	return true
}

// recoverSurvivor loses all members but one that is up to date, so it may lose no acknowledged write.
// The others return, in half of the runs at first with their old data.
func (d *director) recoverSurvivor() bool {
	members := d.nodes.members()
	d.wait(settle)
	d.awaitVoters(members...)
	defer d.timeline.begin(trouble{nodes: indexes(members...), down: true})()
	survivor := pick(d.rand, members...)
	lost := without(members, survivor)
	release := d.takeDown(d.nodes.kill, lost...)
	d.wait(between(d.rand, time.Second, 10*time.Second))
	restart := d.takeDown(d.nodes.stop, survivor)
	r := rollcall("members", "recover", "--data-dir", survivor.Dir, "--yes")
	d.story.check(judge.Available, r.Code == cli.ExitOK, "members recover on %s: %+v", survivor.ID, r)
	d.timeline.recoveries = append(d.timeline.recoveries, time.Now())
	restart()
	d.awaitVoters(survivor)
	if d.rand.IntN(2) == 0 {
		release()
		d.wait(between(d.rand, time.Second, 10*time.Second))
		release = d.takeDown(d.nodes.kill, lost...)
	}
	for _, n := range lost {
		n.Wipe()
	}
	release()
	d.awaitVoters(members...)
	return true
}
