package simulation

import (
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// This file turns the timeline into what a listener may expect.
const (
	// notifyLag covers a notification that Go or Python overlooks, its repetition after 2 s, and the calls that follow over slow links.
	notifyLag = 4 * time.Second
	// Where all nodes are sound, a client listens again after its longest pause between connects or logins, and its next round.
	relistenLimit = 5*time.Second + 5*time.Second + notifyLag
	// Java, the slowest, leaves a silent node after 10 s without a response and four health checks of 3 s.
	leaveLimit = 22*time.Second + relistenLimit
	// A node without a majority has sent a long poll away within this time, once the session TTL has passed.
	pollLeaveLimit = 46 * time.Second
)

func (w *world) judgeListeners(report *judge.Report) {
	for _, l := range w.listeners {
		served, fresh, returns := w.promisesTo(l)
		reads := 0
		for _, c := range l.configs {
			record := *l.records[c]
			record.Served, record.Fresh, record.Returns = judge.Promise{During: served, Within: notifyLag}, fresh, returns
			record.Slow = w.timeline.distant
			record.Name += fmt.Sprintf(" (at %v)", l.sittings)
			if !record.Left {
				record.To = w.ended
			}
			for _, r := range c.revisions {
				record.Changes = append(record.Changes, judge.Content{Span: r.Span, Text: r.at(l.host)})
			}
			for _, judged := range report.Listener(record) {
				w.story.timed(ofNotifications, judged)
			}
			reads += len(record.Reads)
		}
		report.Check(judge.Available, reads > 0, "%s never read a configuration", l.name)
	}
	for range report.SlowTimes() {
		w.story.allow(slowMember)
	}
}

func (s sitting) String() string { return fmt.Sprint(nodeID(s.node), " ", s.Span) }

// promisesTo returns when a listener had a sound node, when its reads had one, and how soon it had to find one.
func (w *world) promisesTo(l *listener) (served, fresh []judge.Span, returns []judge.Promise) {
	linked := func(spans []judge.Span, nodes ...int) []judge.Span {
		for _, c := range w.timeline.cutsOf(l.host) {
			if share(c.nodes, nodes) {
				spans = judge.Without(spans, c.Span)
			}
		}
		return spans
	}
	all := w.everyNode()
	calm, working := linked(w.timeline.sound(all...), all...), linked(w.timeline.working(), all...)
	for _, s := range l.sittings {
		served = append(served, judge.Without(linked(w.member(s.node), s.node), judge.Span{To: s.From}, judge.Span{From: s.To, To: judge.Never})...)
	}
	fresh, limit := served, leaveLimit
	if _, own := l.client.(*ownConfigs); own { // which does not tell its node
		served, fresh = calm, calm
	}
	if l.polls { // its reads need not go where its poll is
		fresh, limit = calm, w.setup.sessionTTL+pollLeaveLimit+notifyLag
	}
	// Over slow links a call takes up to a second, and an SDK makes its calls one after the other.
	quick := judge.Without(judge.Without(served, w.timeline.distant...), w.timeline.far[l.host]...)
	return quick, fresh, []judge.Promise{{During: served, Within: relistenLimit}, {During: calm, Within: relistenLimit}, {During: working, Within: limit}}
}
