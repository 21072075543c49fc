package membership

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

const (
	// caughtUpLag is how many entries a member may lag and be healthy.
	caughtUpLag = 500
	// progressTimeout bounds the question to a member how far it is.
	progressTimeout = time.Second
	// recentProgress is for how long an answer to the background poll counts.
	recentProgress = 3 * time.Second
)

// view joins the configuration, the records and the members' last answers. It asks nobody,
// so it is good for finding work; survey is for deciding.
func (o *Options) view() roster.View {
	var view roster.View
	records, leader, applied := o.State.Members(), o.Observer.Load().ID, o.State.Applied()
	for _, s := range o.Local.Servers() {
		m := roster.Member{Record: recordOf(s, records), Configured: true, Votes: s.Suffrage == raft.Voter}
		m.Leader = m.ID == leader
		answer, at := o.LastProgress(m.ID)
		if s.ID == o.Local.ID() {
			answer, at = o.Progress(), time.Now()
		}
		observe(&m, answer, at, applied)
		view = append(view, m)
	}
	for _, r := range records {
		if _, configured := view.Find(r.ID); !configured && r.State == roster.Removed {
			view = append(view, roster.Member{Record: r})
		}
	}
	slices.SortFunc(view, func(a, b roster.Member) int { return strings.Compare(a.ID, b.ID) })
	return view
}

// recordOf is the record that a server of the configuration should have. The configuration
// decides incarnation and address; a stored record decides the state.
func recordOf(s raft.Server, records roster.Roster) roster.Record {
	id, incarnation := member.Split(s.ID)
	r := records.Get(id)
	r.Incarnation, r.Address = incarnation, string(s.Address)
	if r.State == roster.Absent || r.State == roster.Learner {
		r.State = roster.Learner
		if s.Suffrage == raft.Voter {
			r.State = roster.Voter
		}
	}
	return r
}

// observe notes a member's answer, which may be nil or come from another node at its address.
func observe(m *roster.Member, answer *peerpb.ProgressResponse, at time.Time, applied uint64) {
	m.Reachable, m.Healthy, m.Condition = false, false, roster.UnknownCondition
	if answer.GetNode() != m.ID || answer.GetIncarnation() != m.Incarnation {
		return
	}
	m.HTTPAddress, m.LastContact = answer.Http, at
	m.Applied, m.Lag = answer.Applied, applied-min(applied, answer.Applied)
	if time.Since(at) < recentProgress {
		m.Version, m.Level = answer.Version, answer.Level
		m.Reachable, m.Condition = true, roster.Condition(answer.Condition)
		// A learner becomes ready only with its vote, which it gets for being healthy.
		fit := answer.Ready || awaitsVote(*m) && m.Condition != roster.LeftBehind
		m.Healthy = fit && answer.Leader != nil && m.Applied > 0 && m.Lag <= caughtUpLag
	}
}

// survey is view with fresh answers of the members that ask selects. It blocks for up to
// progressTimeout.
func (o *Options) survey(ctx context.Context, ask func(roster.Member) bool) roster.View {
	view, applied := o.view(), o.State.Applied()
	var group sync.WaitGroup
	for i, m := range view {
		if m.Configured && m.ID != o.Local.Node && ask(m) {
			group.Go(func() { observe(&view[i], o.progressAt(ctx, m.Address), time.Now(), applied) })
		}
	}
	group.Wait()
	return view
}

func everyone(roster.Member) bool { return true }

// progressAt asks the node at an address how it is; nil when it does not answer.
func (o *Options) progressAt(ctx context.Context, address string) *peerpb.ProgressResponse {
	ctx, cancel := context.WithTimeout(ctx, progressTimeout)
	defer cancel()
	client, err := o.Peers.Client(address)
	if err != nil {
		return nil
	}
	answer, err := client.Progress(ctx, &peerpb.ProgressRequest{})
	if err != nil {
		return nil
	}
	return answer
}

// LevelWaitsFor names the members that keep the cluster below this build's feature level: they
// run an older version, hold the level or do not answer. It does not block.
func (m *Manager) LevelWaitsFor() (ids []string) {
	level := m.opts.State.FeatureLevel()
	if level >= codec.Level {
		return nil
	}
	for _, v := range m.opts.view() {
		if v.Configured && (!v.Reachable || v.Level <= level) {
			ids = append(ids, v.ID)
		}
	}
	return ids
}
