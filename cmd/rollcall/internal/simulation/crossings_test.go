package simulation

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// This file judges a site's part in the waits of the other site, by docs/sites.md.
const (
	// linkedWaitLag is slowWaitLag with the longer pause between attempts.
	linkedWaitLag = slowWaitLag + linkLag
	loanMargin    = time.Minute

	waitCrossed  = "a wait succeeds in both sites"
	waitLeftLink = "a wait goes on after its loan has expired"

	waitInCalm       = "a wait for both sites meets no fault"
	waitMetFault     = "a wait for both sites meets a fault of a node"
	waitMetPartition = "a wait for both sites meets a fault between them"
)

// loan is how long waits count on a cluster that does not read, by the TTL of the one that lends.
func (s settings) loan(ttl time.Duration) time.Duration { return ttl + s.memory() + loanMargin }

// countFaultsMet shows that waits are judged with faults and without.
func (s *site) countFaultsMet(wait wait) {
	ofNode := slices.ContainsFunc(slices.Concat(s.timeline.troubles, s.other.timeline.troubles), func(t *trouble) bool { return overlap(t.Span, wait.Span) })
	ofLink := meets(slices.Concat(s.severed, s.impaired, s.other.severed), wait.Span)
	if ofNode {
		s.story.count(waitMetFault)
	}
	if ofLink {
		s.story.count(waitMetPartition)
	}
	if !ofNode && !ofLink {
		s.story.count(waitInCalm)
	}
}

// delaysFromAfar is delaysOf for a wait in the other site.
func (s *site) delaysFromAfar(o *offer, wait wait) (delays, feared []judge.Span) {
	delays, feared = s.delaysOf(o, wait)
	ofLink := slices.Concat(s.gaps(), s.other.gaps(), s.holds())
	silences := merged(slices.Concat(s.other.severed, s.lost))
	for _, cut := range merged(slices.Concat(s.severed, s.lost)) {
		timed := cut.From
		for _, t := range s.other.timeline.troubles { // a node times the loan from its start, or from when it learns of the renewal
			if overlap(t.Span, cut) && t.down || overlap(longer(t.Span, settle), after(cut.From, settle)) {
				timed = latest(timed, t.To.Add(settle))
			}
		}
		expired := judge.Span{From: timed.Add(s.setup.loan(s.other.ttl)), To: cut.To}
		if !expired.From.Before(expired.To) {
			continue
		}
		ofLink = judge.Without(ofLink, expired)
		for _, silent := range silences { // a site that responds still waits for its own consumers
			if overlap(silent, expired) {
				leftOut := judge.Span{From: latest(silent.From, expired.From), To: judge.Earlier(silent.To, expired.To)}
				delays = judge.Without(delays, leftOut)
				feared = judge.Without(feared, leftOut)
			}
		}
	}
	return append(delays, ofLink...), feared
}

// judgeSuccessFromAfar is judgeSuccess for a wait in the other site.
func (s *site) judgeSuccessFromAfar(report *judge.Report, o *offer, wait wait, promised judge.Span, result []byte) {
	if slices.ContainsFunc(wait.result.Warnings, func(text string) bool { return strings.HasPrefix(text, "Link "+linkName+" was left out") }) {
		s.story.count(waitLeftLink)
		s.judgeLeftOut(report, o, wait, promised, result)
		return
	}
	s.story.count(waitCrossed)
	for _, empty := range slices.Concat(s.mayBeExpired(recordedLag), s.rebuilt) {
		if wait.weight != 0 && empty.To.After(promised.From) { // an emptied mirror has no weights
			promised.To = judge.Earlier(promised.To, empty.From)
		}
	}
	s.judgeSuccess(report, o, wait, promised, result)
	s.judgeSuccess(report, s.mirrored(o), wait, promised, result)
}

// judgeLeftOut checks a wait that has gone on without this site: the loan must have run out, and consumers have the change or lack the instance.
// It takes the lists as they were delivered, since some SDKs ignore that of an emptied mirror.
func (s *site) judgeLeftOut(report *judge.Report, o *offer, wait wait, promised judge.Span, result []byte) {
	gaps := s.gaps()
	i := slices.IndexFunc(gaps, func(gap judge.Span) bool {
		gap.From = gap.From.Add(s.setup.loan(s.other.ttl) - loanMargin - linkLag)
		return gap.From.Before(gap.To) && overlap(gap, wait.Span)
	})
	report.Check(judge.Awaited, i >= 0, "the wait from %v left out %s, which has read except from %v: %s", wait.Span, s.name, gaps, result)
	if i < 0 {
		return
	}
	silent := slices.ContainsFunc(s.other.gaps(), func(gap judge.Span) bool { return overlap(gap, wait.Span) })
	report.Check(judge.Awaited, silent, "the wait from %v left out %s, which would have responded: %s", wait.Span, s.name, result)
	emptied := s.emptiedBy(wait.To.Add(-s.mirrorTTL() - s.setup.memory()))
	for _, a := range s.consumersOf(o) {
		var last time.Time
		for _, d := range a.lists.of[o.service] {
			if v, listed := d.usable[o.addr.String()]; listed && v.Weight != wait.weight && overlap(d.span(), promised) {
				last = judge.Earlier(d.span().To, promised.To)
			}
		}
		if !last.IsZero() && last.Before(unbroken(s.served(a, o.service.name), emptied, pushLag)) {
			s.story.allow(siteLeftOut)
			report.Waive(judge.Awaited, 1)
			continue
		}
		report.Check(judge.Awaited, last.IsZero(), "%s lacked the change of %v of %v until %s, although the wait from %v took the mirror for empty: %s",
			a.name, o.addr, o.service, judge.Clock(last), wait.Span, result)
	}
}
