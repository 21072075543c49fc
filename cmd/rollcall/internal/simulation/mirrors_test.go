package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// This file judges by docs/sites.md what a site's consumers hold of the other site's instances.
const (
	// linkLag is how long a link may take to give up a silent server, or to notice that a partition has ended.
	linkLag = 5 * time.Second
	// The TTL counts from the last contact. That may be linkLag before a fault, and recordedLag for a new leader, which has only the recorded one.
	recordedLag = 20 * time.Second
	// comeBackTime is how long the slowest SDK needs to register with a rebuilt cluster.
	comeBackTime = time.Minute

	pastTTL         judge.Reason = "the mirror's TTL may have run out"
	pastRecordedTTL judge.Reason = "the TTL may have run out since the recorded contact"
	dataLost        judge.Reason = "the cluster has lost its data"

	sharedBorrowed = "a consumer fails over to the other site"
	mirrorEmptied  = "a consumer is judged after its mirror's TTL"
)

// judgeSites applies the rules to a run whose clients have ended. A site's own instances are judged as without a link, so
// no fault between the sites excuses anything about them.
func judgeSites(east, west *site) {
	var report judge.Report
	instances := map[*site][]judge.Instance{east: east.instances(), west: west.instances()}
	for _, s := range []*site{east, west} {
		own, borrowed := s.split(&report, s.consumers(&report), instances[s.other])
		s.judgeLists(&report, withExcuses(instances[s], dataLost, extended(s.rebuilt, comeBackTime)), own)
		s.judgeExpiry(&report, borrowed)
		theirs := withExcuses(instances[s.other], pastTTL, s.mayBeExpired(linkLag))
		theirs = withExcuses(theirs, dataLost, s.rebuilt)
		theirs = withExcuses(theirs, pastRecordedTTL, s.mayBeExpired(recordedLag))
		s.judgeLists(&report, theirs, s.behindLink(borrowed))
		s.judgeSeats(&report)
		s.judgeDeaths(&report)
		s.judgeWaits(&report)
		s.judgeNodes()
		s.judgeAllowances()
	}
	east.story.mu.Lock()
	defer east.story.mu.Unlock()
	east.story.report.Add(report)
}

func extended(spans []judge.Span, by time.Duration) (all []judge.Span) {
	for _, s := range spans {
		all = append(all, longer(s, by))
	}
	return all
}

// withExcuses is a copy of some instances, which may be absent in the spans.
func withExcuses(all []judge.Instance, reason judge.Reason, spans []judge.Span) []judge.Instance {
	all = slices.Clone(all)
	for i := range all {
		for _, s := range spans {
			all[i].Excuses = append(slices.Clip(all[i].Excuses), judge.Excuse{Span: s, Reason: reason, KeepsEdits: true})
		}
	}
	return all
}

// mirrored is an instance of the other site under its name in the mirror.
func (s *site) mirrored(o *offer) *offer {
	copied := *o
	copied.service.namespace = s.mirrorOf(o.service.namespace)
	return &copied
}

// ignoredEmpty counts the services of the other site apart, since most crises empty all of them.
func (w *world) ignoredEmpty(of service) allowance {
	if w.site != nil && (of.name == w.site.other.only || of.name == w.site.other.further()) {
		return emptyMirror
	}
	return emptyIgnored
}

// split parts what consumers held by the site of the instances. A list with an own instance must have no other, and one without
// must be that of the other site. Each of borrowed has one service.
func (s *site) split(report *judge.Report, consumers []judge.Consumer, theirs []judge.Instance) (own, borrowed []judge.Consumer) {
	foreign := map[string]bool{}
	for _, in := range theirs {
		foreign[in.IP] = true
	}
	for _, c := range consumers {
		local := map[string][]judge.Sighting{}
		for key, all := range c.Lists {
			name, inMirror := strings.CutPrefix(key, s.other.name+"/")
			far := judge.Consumer{Name: fmt.Sprintf("%s in %s, asking for %s,", c.Name, s.name, key), Lag: c.Lag, Cluster: c.Cluster,
				Served: judge.Without(c.Served, c.Unsubscribed[key]...), Lists: map[string][]judge.Sighting{}}
			hadOwn := false
			for _, seen := range all {
				part := seen
				part.Hosts = maps.Clone(seen.Hosts)
				maps.DeleteFunc(part.Hosts, func(ip string, _ judge.Values) bool { return foreign[ip] })
				local[key] = append(local[key], part)
				hasOwn, hasForeign := len(part.Hosts) > 0, len(part.Hosts) < len(seen.Hosts)
				switch {
				case !hasOwn:
					far.Lists[name] = append(far.Lists[name], seen)
				case hasForeign || inMirror:
					report.Check(judge.Current, false, "%s had a list that mixes the sites at %s: %v", far.Name, judge.Clock(seen.From), seen.Hosts)
				}
				if hadOwn && hasForeign {
					s.story.count(sharedBorrowed)
				}
				hadOwn = hasOwn
			}
			far.Left = c.Left || hadOwn
			borrowed = append(borrowed, far)
		}
		c.Lists = local
		own = append(own, c)
	}
	return own, borrowed
}

// unreadable are the times in which a leader of this site may have failed to read the other.
func (s *site) unreadable() []judge.Span {
	return merged(slices.Concat(s.severed, s.impaired, complement(s.other.timeline.working())))
}

// gaps are the times in which the mirror may not have followed its source. Each lasts until the link has had linkLag without a fault.
func (s *site) gaps() []judge.Span {
	all := during(slices.Concat(s.unreadable(), complement(s.timeline.working())), s.timeline.always()[0])
	return merged(extended(all, linkLag))
}

// holds are the times in which the mirror may keep instances that a rebuilt or recovered source does not know.
func (s *site) holds() (spans []judge.Span) {
	for _, at := range s.other.timeline.recoveries {
		met := inAll(complement(s.gaps()), at, 0)
		spans = append(spans, judge.Span{From: at, To: met.Add(s.setup.memory())})
	}
	return spans
}

// mayBeExpired are the times in which the mirror may be empty. A site's own outage is no reason, if it can read the source afterwards.
// The last contact that a new leader knows of may be inherited before a fault.
func (s *site) mayBeExpired(inherited time.Duration) (spans []judge.Span) {
	for _, gap := range s.gaps() {
		due := gap.From.Add(s.mirrorTTL() - linkLag)
		if !within(s.timeline.working(), judge.Span{From: gap.From, To: due}) {
			due = gap.From.Add(s.mirrorTTL() - inherited)
		}
		if from := inAll(extended(s.unreadable(), linkLag), due, 0); from.Before(gap.To) {
			spans = append(spans, judge.Span{From: from, To: gap.To})
		}
	}
	return spans
}

// emptiedBy is when the mirror must be empty if its source cannot be read from some time on. A leader first finishes one request.
func (s *site) emptiedBy(cut time.Time) time.Time {
	return unbroken(s.timeline.working(), cut.Add(s.mirrorTTL()), linkLag)
}

// behindLink gives consumers the deadlines for changes in the other site.
func (s *site) behindLink(consumers []judge.Consumer) (all []judge.Consumer) {
	behind := slices.Concat(s.gaps(), s.holds())
	for _, t := range s.other.timeline.troubles { // even a follower may be the server that the link reads
		behind = append(behind, after(t.From, t.unnoticed+linkLag))
	}
	behind = merged(behind)
	for _, c := range consumers {
		c.Served = judge.Without(c.Served, behind...)
		for _, seen := range c.Lists {
			for i := range seen { // an older list is as old as its node's mirror was
				if at := slices.IndexFunc(behind, func(b judge.Span) bool { return b.Contains(seen[i].Rewind.From) }); at >= 0 {
					seen[i].Rewind.From = behind[at].From.Add(-slowerBy)
				}
			}
		}
		all = append(all, c)
	}
	return all
}

// judgeExpiry checks that no served consumer has an instance of a site that has been out of reach for the TTL.
func (s *site) judgeExpiry(report *judge.Report, consumers []judge.Consumer) {
	for _, cut := range merged(slices.Concat(s.severed, s.other.lost)) {
		emptied := s.emptiedBy(cut.From)
		for _, c := range consumers {
			empty := judge.Span{From: unbroken(c.Served, cut.From.Add(s.mirrorTTL()), c.Lag), To: cut.To}
			if !empty.From.Before(empty.To) {
				continue
			}
			for _, all := range c.Lists {
				s.story.count(mirrorEmptied)
				i := slices.IndexFunc(all, func(seen judge.Sighting) bool {
					return len(seen.Hosts) > 0 && empty.Contains(seen.From) && (seen.Rewind == judge.Span{} || seen.Rewind.From.After(emptied))
				})
				late := all[max(i, 0)]
				report.Check(judge.Leaves, i < 0, "%s had %v at %s, although %s was out of reach from %v", c.Name, late.Hosts, judge.Clock(late.From), s.other.name, cut)
			}
		}
	}
}

// auditMirror compares what no list shows, such as drained instances. A dead instance may be leaving just now, which has a second to cross.
func (s *site) auditMirror() {
	if s.mirrorDiffers() != "" {
		time.Sleep(time.Second)
	}
	difference := s.mirrorDiffers()
	s.story.check(judge.Current, difference == "", "after the faults, %s", difference)
}

// mirrorDiffers is "" if each node's mirror is live and equals its source.
func (s *site) mirrorDiffers() string {
	for _, namespace := range s.lent() {
		source := s.other.nodes.leader().inventory(namespace)
		for _, n := range s.nodes.members() {
			record, found := n.Node.State().Inspector().Mirrors().Get(s.mirrorOf(namespace))
			if held := n.inventory(s.mirrorOf(namespace)); !found || record.Stale || !slices.Equal(held, source) {
				return fmt.Sprintf("the mirror of %s is %+v with %q, and its source has %q", n.ID, record, held, source)
			}
		}
	}
	return ""
}

func (n *node) inventory(namespace string) (all []string) {
	services, _ := n.Node.State().ServicesAt(namespace)
	for _, svc := range services {
		for _, in := range svc.Instances() {
			all = append(all, fmt.Sprintf("%s %v enabled %t, healthy %t, weight %g %v", svc.Key.Grouped, in.Address, in.Enabled, in.Healthy, in.Weight, in.Metadata))
		}
	}
	slices.Sort(all)
	return all
}
