package simulation

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// This file judges whom a wait names once it no longer waits for them, by docs/drains.md.
const (
	vanished          = "vanished"
	waitNamesVanished = "a wait names a consumer that has vanished"
)

// warnsOfCrash reports whether a wait has named, as crashed or removed, a node that the application may have used.
func (w *world) warnsOfCrash(a *app, wait wait) bool {
	for _, warning := range wait.result.Warnings {
		_, members, found := strings.Cut(warning, "as in a crash or a removal: ")
		names := func(node int) bool { return strings.Contains(members, nodeID(node)) }
		if found && slices.ContainsFunc(w.lastNodesOf(a, wait), names) {
			return true
		}
	}
	return false
}

// lastNodesOf are the nodes that can have known an application last before the end of a wait.
func (w *world) lastNodesOf(a *app, wait wait) []int {
	nodes := w.everyNode() // for the clients that do not stay with one
	for _, s := range a.seats {
		if s.node != nowhere && s.From.Before(wait.To) {
			nodes = []int{s.node}
		}
	}
	return nodes
}

// judgeNaming checks that a wait names no consumer as vanished that is back, or whose node saw it exit.
func (w *world) judgeNaming(report *judge.Report, wait wait, result []byte) {
	for _, c := range wait.result.LeftOut {
		if c.LeftOutAs != vanished {
			continue
		}
		w.story.count(waitNamesVanished)
		apps := slices.DeleteFunc(w.fleet.everyApp(), func(a *app) bool { return !isOn(c, a.host) || a.began.After(wait.To) })
		missing := slices.ContainsFunc(apps, func(a *app) bool { return w.wasMissing(a, c.Service, wait) })
		unclear := len(apps) == 0 || slices.ContainsFunc(apps, w.exitedInTrouble) // without any it is a reader, or in the other site
		if unclear && !missing {
			report.Waive(judge.Awaited, 1)
			continue
		}
		report.Check(judge.Awaited, missing, "the wait from %v names %s as vanished, although it is back or has exited: %s", wait.Span, c.Address, result)
	}
}

// wasMissing reports whether an application was away at the end of a wait, or had ended without a word to its node.
func (w *world) wasMissing(a *app, service string, wait wait) bool {
	served := judge.Without(w.served(a, service), a.unsubscribed[service]...)
	if !a.gone() || a.left.After(wait.To) {
		return !within(served, after(wait.To.Add(-slowWaitLag), slowWaitLag))
	}
	unannounced := a.hostDied || a.sdk.HTTP() && !a.died.IsZero()
	return unannounced || !within(served, after(a.left.Add(-settle), settle-seatEvery))
}

// exitedInTrouble reports whether a fault may have kept the nodes from seeing an application's exit for what it was.
func (w *world) exitedInTrouble(a *app) bool {
	if !a.gone() {
		return false
	}
	exit := after(a.left, settle)
	if a.sdk.HTTP() { // each node has a part of the evidence, until the first review
		exit = after(a.left, w.setup.memory())
	}
	troubled := slices.ContainsFunc(w.timeline.troubles, func(t *trouble) bool { return overlap(longer(t.Span, settle), exit) })
	// A crash before the first review destroys the evidence that an earlier connection had a successor.
	unreviewed := after(a.left, w.setup.memory())
	crashed := slices.ContainsFunc(w.timeline.troublesOf(a.seats[len(a.seats)-1].node), func(t *trouble) bool {
		return t.down && !t.planned && unreviewed.Contains(t.From)
	})
	expectedBack, _ := w.keepsSession(a, a.seats[len(a.seats)-1], judge.Span{From: a.left.Add(settle - afterTrouble), To: a.left})
	return troubled || crashed || expectedBack
}
