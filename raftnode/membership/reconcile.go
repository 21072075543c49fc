package membership

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// caughtUpLooks is how many looks in a row must find a learner healthy before it votes.
const caughtUpLooks = 3

// reconcile updates the records or makes one change of the configuration that is due. In a
// settled cluster it asks nobody and writes nothing.
func (l *leader) reconcile(ctx context.Context) error {
	view := l.survey(ctx, func(m roster.Member) bool { return awaitsVote(m) || l.outdated(m) })
	if records := l.corrections(view); len(records) > 0 {
		return l.write(ctx, records...)
	}
	for _, m := range view {
		if l.caughtUp(m) {
			return l.set(ctx, m.Record, roster.Voter)
		}
	}
	if slices.ContainsFunc(view, func(m roster.Member) bool { return unfinished(m) || l.dead(view, m) }) {
		return l.shrink(ctx, l.survey(ctx, everyone))
	}
	return nil
}

func awaitsVote(m roster.Member) bool {
	return !m.Votes && (m.State == roster.Learner || m.State == roster.Voter)
}

// unfinished tells that a removal or demotion is recorded but not in the configuration.
func unfinished(m roster.Member) bool {
	return m.State == roster.Removed && m.Configured || m.State == roster.Demoted && m.Votes
}

func (l *leader) outdated(m roster.Member) bool {
	return m.Record != l.State.Members().Get(m.ID)
}

// corrections are the records to write so that they describe the view. The record of a join
// that never reached the configuration is deleted: a node that still wants to join asks again.
func (l *leader) corrections(view roster.View) (records []roster.Record) {
	for _, m := range view {
		if l.outdated(m) {
			records = append(records, m.Record)
		}
	}
	for _, r := range l.State.Members() {
		if _, found := view.Find(r.ID); !found {
			records = append(records, roster.Record{ID: r.ID, Revision: r.Revision})
		}
	}
	return records
}

// caughtUp counts one look at a member and tells whether it has now earned its vote.
func (l *leader) caughtUp(m roster.Member) bool {
	id := serverOf(m.Record).ID
	if !awaitsVote(m) || !m.Healthy {
		delete(l.looks, id)
		return false
	}
	l.looks[id]++
	return l.looks[id] >= caughtUpLooks
}

// dead tells whether a member is to be cleaned up. Silence counts from the start of the term
// at the earliest: before it, this node may have been the one that was cut off.
func (l *leader) dead(view roster.View, m roster.Member) bool {
	silence := min(time.Since(m.LastContact), time.Since(l.began))
	return l.DeadAfter > 0 && silence > l.DeadAfter && m.State != roster.Removed && view.MayCleanUp(m)
}

// shrink finishes one removal or demotion, or cleans up one dead member. It checks the quorum
// again: the leader that recorded a removal may be the voter that is missing now.
func (l *leader) shrink(ctx context.Context, view roster.View) error {
	for _, m := range view {
		switch {
		case view.QuorumIf(m.ID, false).Tolerance() < 0:
		case unfinished(m) && m.Leader:
			return l.stepDown(ctx, view)
		case unfinished(m):
			return l.configure(m.Record)
		case l.dead(view, m):
			l.Log.Warn("cleaning up a dead member", "id", m.ID, "silent_for_over", l.DeadAfter)
			return l.set(ctx, m.Record, roster.Absent)
		}
	}
	return nil
}
