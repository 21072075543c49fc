package consumers

import (
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Case is an absent consumer of this node that is due for a review: only all nodes together know whether it has come back.
// They know that for no longer than a Memory's time, since the successor may exit at once. So reviews begin before
// a consumer is forgotten, and go on for as long as it is named.
type Case struct {
	Consumer
	turn  int
	exits *[]Consumer
	memo  *memo
	mu    *sync.Mutex
}

// Cases returns the consumers that are due for a review. The first comes after two thirds of the Memory's time, by
// default 60 s. Settle repeats it every 45 s, or every 15 s while it cannot decide.
func (m *Memory) Cases() (cases []Case) {
	now := time.Now().UnixNano()
	oldest := m.oldest()
	quietBefore := now - int64(m.keep*2/3)
	m.eachMemo(func(r *memo, mu *sync.Mutex) {
		if !r.unexplained(oldest) || r.lastSeen() > quietBefore || r.reviewAt > now {
			return
		}
		turn := turnCountedCase
		if r.forgotten(oldest) {
			turn = turnVanishedCase
		}
		cases = append(cases, Case{r.asVanished(), turn, r.exits, r, mu})
	})
	return cases
}

// Findings are what the nodes know of the hosts and services of some cases.
type Findings struct {
	// Node is the one that has the cases.
	Node     string
	Reports  []Consumer
	Evidence Evidence
	// Asked is when the nodes were asked, and Complete says that no consumer of that time can be missing.
	Asked    time.Time
	Complete bool
	// Provides reports whether a consumer's process still has an instance.
	Provides func(*Identity) bool
	// Revision is the present one of a service.
	Revision func(registry.ServiceKey) uint64
}

// Settle accounts for the cases that have exited or come back, and sets the next review of the others.
func (m *Memory) Settle(cases []Case, f *Findings) {
	for i := range cases {
		cases[i].Node = f.Node
	}
	s := newSearch(cases, f.Reports, f.Evidence)
	newest := s.newestOpenings()
	exits := s.exits()
	absences := NewAbsences(nil, Evidence{Deregistrations: f.Evidence.Deregistrations}, f.Asked)
	missing := map[reportKey]Consumer{}
	for _, c := range s.missing(f.Asked, turnCountedCase, turnVanishedCase) {
		if !f.endedInOrder(&c, absences) {
			missing[c.key()] = c
		}
	}
	for _, c := range cases {
		merged, isMissing := missing[c.key()]
		revision := f.Revision(c.Service)
		c.mu.Lock()
		c.memo.exits = nil
		switch r := c.memo; {
		case r.lastSeen() != c.Left: // it has shown up meanwhile
		case !isMissing && !f.mayChange(&c.Consumer, newest[c.kin()]):
			r.accounted = true
		case !f.Complete || f.mayChange(&c.Consumer, newest[c.kin()]):
			r.reviewAt = f.Asked.Add(m.keep / 6).UnixNano()
			r.exits = exits[c.kin()] // the nodes may forget them before the next review
		default:
			r.reviewAt = f.Asked.Add(m.keep / 2).UnixNano()
			m.noteMissing(r, &merged, newest[c.kin()], revision, f.Asked)
		}
		c.mu.Unlock()
	}
}

// mayChange reports whether it is too early to say which connections of a host stand for which. A member without a response
// may have another consumer that needs one. And processes that have connected together subscribe up to a redo apart.
func (f *Findings) mayChange(c *Consumer, newestOfKin int64) bool {
	if c.Protocol != GRPC {
		return false
	}
	return !f.Complete || age(newestOfKin, f.Asked) < sdk.Of(c.Agent).Redo+redoMargin
}

// noteMissing records what a complete review has found of a consumer that has not come back. It needs the memo's lock.
func (m *Memory) noteMissing(r *memo, merged *Consumer, newestOfKin int64, revision uint64, asked time.Time) {
	if !r.polls() {
		// The connections that the review has seen stand for others. A later one may still subscribe.
		r.Sought = max(r.Sought, newestOfKin, asked.Add(-m.keep).UnixNano())
		return
	}
	r.Sought = asked.UnixNano()
	r.Polled = merged.Polled // the other nodes are about to forget their part
	r.Pushed = merged.Pushed
	if r.Sent == 0 && r.forgotten(m.oldest()) { // pushes have ended by now
		r.Sent = revision
	}
}

// newestOpenings has, for each kin, when its newest connection began.
func (s *search) newestOpenings() map[Identity]int64 {
	newest := make(map[Identity]int64, len(s.kins))
	for id, kin := range s.kins {
		for i := range kin {
			newest[id] = max(newest[id], kin[i].Opened)
		}
	}
	return newest
}

// endedInOrder reports whether a poller or a watch was a person's look at the list, or has deregistered and stopped.
// Only the first complete review can tell, since the evidence of other nodes then expires.
func (f *Findings) endedInOrder(c *Consumer, a *Absences) bool {
	if c.Protocol == GRPC || c.Sought != 0 {
		return false
	}
	closedByHand := c.Closed && interactive(c.Agent)
	if c.SingleRead() || closedByHand {
		return true
	}
	endedWith := c.endedWith
	if c.Protocol == Watch {
		endedWith = c.closedWith
	}
	return slices.ContainsFunc(a.deregistrations[c.Process()], endedWith) && !f.Provides(&c.Identity)
}
