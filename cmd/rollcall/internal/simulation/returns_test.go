package simulation

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// lateReturns are the registrations that may have replaced a session which had been absent for half of its TTL, in order.
// Each gives the other absent sessions their whole TTL again.
func (w *world) lateReturns() (late []judge.Span) {
	for _, a := range w.fleet.everyApp() {
		if a.sdk.HTTP() {
			continue
		}
		for _, r := range a.repeats {
			if r.To.Sub(w.absentSince(a, r.From)) >= w.setup.sessionTTL/2-time.Second {
				late = append(late, r.Span)
			}
		}
		if w.hadPredecessor(a) && len(w.timeline.troubles) > 0 {
			late = append(late, after(a.began, settle))
		}
	}
	slices.SortFunc(late, func(a, b judge.Span) int { return a.From.Compare(b.From) })
	return late
}

// absentSince is the earliest time from which the session that an application had last may have gone without renewals.
func (w *world) absentSince(a *app, now time.Time) time.Time {
	since := a.began
	for _, s := range a.seats {
		if s.node == nowhere || !s.From.Before(now) {
			continue
		}
		since = judge.Earlier(s.To, now)
		for _, t := range w.timeline.troublesOf(s.node) {
			if overlap(t.Span, s.Span) {
				since = judge.Earlier(since, t.From)
			}
		}
	}
	return since
}

// afterReturns is when an absent session ends that would end at due if nobody came back late.
func (w *world) afterReturns(due time.Time, ttl time.Duration) time.Time {
	for _, r := range w.lateReturns() {
		if due != judge.Never && !r.From.After(due) {
			due = latest(due, w.leadersTimeout(r.To, ttl+scans))
		}
	}
	return due
}
