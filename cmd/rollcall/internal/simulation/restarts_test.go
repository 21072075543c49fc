package simulation

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file says for how long a restart may hold up waits, by internal/observe/DESIGN.md and consumers.Memory.Prolong.

// twoRedos is when a Python client of a restarted node counts as silent.
const twoRedos = 65 * time.Second

// soundAgain is when the nodes of a trouble are back in a working majority.
func (w *world) soundAgain(t *trouble) time.Time { return inAll(w.timeline.sound(t.nodes...), t.To, 0) }

// doubtedUntil is when the end of some nodes' processes no longer makes every wait incomplete. The run must be over.
func (w *world) doubtedUntil(t *trouble) time.Time {
	if !t.doubtEnds.IsZero() {
		return t.doubtEnds
	}
	t.doubtEnds = w.soundAgain(t)
	if !t.planned || w.renewsDoubt(t) || w.mayAbortRequests(t) {
		t.doubtEnds = t.doubtEnds.Add(w.setup.memory())
	}
	return t.doubtEnds
}

// doubts are the times in which a result may name a restart. The look behind it can be as old as slowWaitLag.
func (w *world) doubts() (spans []judge.Span) {
	for _, t := range w.timeline.troubles {
		if t.down {
			spans = append(spans, judge.Span{From: t.From, To: w.doubtedUntil(t).Add(slowWaitLag)})
		}
	}
	return spans
}

// judgeDoubts checks that no attempt blames a restart for too long, also where a consumer extends the wait's deadline.
func (w *world) judgeDoubts(report *judge.Report, wait wait) {
	doubts := w.doubts()
	if w.site != nil {
		doubts = append(doubts, w.site.other.doubts()...)
	}
	stalled := false
	for _, a := range wait.attempts {
		if !strings.Contains(a.said, " ago, and its consumers may need") {
			continue
		}
		if !meets(doubts, after(a.ended, 0)) {
			report.Check(judge.Awaited, false, "a restart still held up a wait at %s: %s", judge.Clock(a.ended), a.said)
			return
		}
		stalled = true
	}
	if stalled {
		w.story.allow(crashDoubted)
	}
}

// renewsDoubt reports whether a planned restart meets an earlier doubt, which then starts anew.
func (w *world) renewsDoubt(t *trouble) bool {
	earlier := w.timeline.troubles[:slices.Index(w.timeline.troubles, t)]
	return slices.ContainsFunc(earlier, func(e *trouble) bool {
		if e.held && e.To.After(t.To) { // it cannot know for how long that member has been lost
			return true
		}
		if !e.down {
			return false
		}
		until := w.doubtedUntil(e)
		return until.After(w.soundAgain(e)) && until.After(t.From)
	})
}

// mayAbortRequests reports whether a stop has lasted for as long as a node waits for HTTP requests.
func (w *world) mayAbortRequests(t *trouble) bool { return t.stopTook >= stopTimeout*2/3 }

// countedAgain are the times after planned restarts in which a wait counts on an application that has ended.
// counted is for how long it would without them.
func (w *world) countedAgain(a *app, wait wait, counted time.Duration) []judge.Span {
	if counted == scans { // its node saw it exit, so only a stop right after that leaves room for a reconnect
		return w.afterRestarts(a, wait, after(a.left, settle), w.everyNode()...)
	}
	return w.afterRestarts(a, wait, after(a.left, max(counted, w.setup.memory())), w.everyNode()...)
}

// afterRestarts are the times in which restarted nodes count on a consumer that never returns, and that they knew during a span.
func (w *world) afterRestarts(a *app, wait wait, known judge.Span, nodes ...int) (spans []judge.Span) {
	for _, t := range w.timeline.troubles {
		kept := judge.Span{From: t.From, To: w.soundAgain(t).Add(w.setup.memory())}
		renewed := share(t.nodes, nodes) || a.sdk == sdkmodel.Python // all nodes keep a Python client that may be in transit
		if !t.planned || !renewed || !overlap(kept, known) || a.began.After(t.To) {
			continue
		}
		known.To = latest(known.To, kept.To)
		if wait.ignoresSilent && a.sdk == sdkmodel.Python {
			kept.To = w.soundAgain(t).Add(twoRedos)
		} else if _, overGRPC := a.discovery.(*sdkmodel.Naming); wait.ignoresSilent && overGRPC {
			kept.To = w.soundAgain(t).Add(silentOverGRPC + settle)
		}
		spans = append(spans, judge.Span{From: latest(kept.From, known.From), To: latest(kept.To, known.From)})
	}
	return spans
}
