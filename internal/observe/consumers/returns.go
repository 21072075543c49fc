package consumers

import (
	"cmp"
	"slices"
	"time"
)

// The turns in which the consumers of a kin choose their successors, when it is about the vanished ones.
const (
	turnCounted = iota
	// A node's own cases come after the others of their stage. If two nodes gave one successor to their own consumer,
	// both would be forgotten.
	turnCountedCase
	turnVanished
	turnVanishedCase
	turnExited
)

// reportKey tells one node's report of a consumer from all others.
type reportKey struct {
	Identity
	node   string
	opened int64
}

func (c *Consumer) key() reportKey {
	if c.polls() { // its Opened is that of asConnections, or 0
		return reportKey{Identity: c.Identity, node: c.Node}
	}
	if c.Protocol == GRPC { // a node that keeps an exit reports it as its own
		return reportKey{Identity: c.Identity, opened: c.Opened}
	}
	return reportKey{c.Identity, c.Node, c.Opened}
}

// search finds out which absent consumers have come back.
type search struct {
	turns map[reportKey]int
	// kins has the consumers that can stand for each other, for each kin that has a wanted one.
	kins map[Identity][]Consumer
}

// newSearch takes the first report of each consumer, in the order of the arguments.
func newSearch(cases []Case, reports []Consumer, e Evidence) *search {
	s := &search{turns: map[reportKey]int{}, kins: map[Identity][]Consumer{}}
	for _, c := range e.Vanished {
		s.kins[c.kin()] = nil
	}
	for _, c := range cases {
		s.kins[c.kin()] = nil
	}
	for _, c := range cases {
		s.add(c.Consumer, c.turn)
	}
	for _, c := range reports {
		s.add(c, turnCounted)
	}
	for _, c := range e.Closed {
		if c.Reset || c.Protocol == Watch { // a watch's client also ends a stream to open the next
			s.add(c, turnCounted)
		} else {
			s.add(c, turnExited)
		}
	}
	for _, c := range e.Vanished {
		if c.ClosedInOrder() {
			s.add(c, turnExited)
		} else {
			s.add(c, turnVanished)
		}
	}
	added := seenExits{}
	for _, c := range cases {
		for _, exited := range added.unseen(c.exits) {
			s.add(exited, turnExited)
		}
	}
	return s
}

// seenExits keeps the exits that the memos of one kin share from being visited for each of them.
type seenExits map[*[]Consumer]bool

func (seen seenExits) unseen(exits *[]Consumer) []Consumer {
	if exits == nil || seen[exits] {
		return nil
	}
	seen[exits] = true
	return *exits
}

// exits has, for each kin, the connections that were closed in order and can stand for an absent consumer.
// It has at most one for each of those, however many short jobs their host runs.
func (s *search) exits() map[Identity]*[]Consumer {
	exits := map[Identity]*[]Consumer{}
	for id, kin := range s.kins {
		var exited, kept []Consumer
		for _, c := range kin {
			if s.turn(&c) == turnExited {
				exited = append(exited, c)
			}
		}
		slices.SortFunc(exited, func(a, b Consumer) int { return cmp.Compare(a.Opened, b.Opened) })
		for _, c := range kin {
			if c.Left == 0 || s.turn(&c) == turnExited {
				continue
			}
			next, _ := slices.BinarySearchFunc(exited, c.SuccessorFrom(), func(e Consumer, at int64) int { return cmp.Compare(e.Opened, at) })
			if next < len(exited) {
				kept = append(kept, exited[next])
				exited = slices.Delete(exited, next, next+1)
			}
		}
		if len(kept) > 0 {
			exits[id] = &kept
		}
	}
	return exits
}

func (s *search) add(c Consumer, turn int) {
	kin, wanted := s.kins[c.kin()]
	if _, known := s.turns[c.key()]; wanted && !known {
		s.turns[c.key()] = turn
		s.kins[c.kin()] = append(kin, c)
	}
}

func (s *search) turn(c *Consumer) int { return s.turns[c.key()] }

// missing returns those with one of some turns that nothing stands for.
func (s *search) missing(now time.Time, turns ...int) (missing []Consumer) {
	for id, kin := range s.kins {
		if id.polls() {
			kin = asConnections(kin, now)
		}
		for _, c := range markReplaced(kin, s.turn) {
			if slices.Contains(turns, s.turn(&c)) && !c.Replaced {
				missing = append(missing, c)
			}
		}
	}
	return missing
}

// asConnections merges the reports of each poller into that of the node which it asked last. It gives them the Opened and
// Left of a connection, so that a new process on the same host stands for one that has stopped.
func asConnections(reports []Consumer, now time.Time) (pollers []Consumer) {
	byIdentity := map[Identity][]Consumer{}
	for _, c := range reports {
		byIdentity[c.Identity] = append(byIdentity[c.Identity], c)
	}
	for _, same := range byIdentity {
		if pollsEnded(same) {
			continue
		}
		last := slices.MaxFunc(same, func(a, b Consumer) int { return cmp.Compare(a.lastSeen(), b.lastSeen()) })
		c := lastRead(same, nil, 0)
		c.Node = last.Node
		c.Sought = last.Sought
		c.Sent = last.Sent
		c.Left = last.Left
		c.Opened = c.First
		if c.Silent(now) {
			c.Left = last.lastSeen()
		}
		pollers = append(pollers, c)
	}
	return pollers
}

// StillVanished returns the evidence's vanished consumers, without those that have come back or were replaced. reports must
// have all consumers that have begun since their SuccessorFrom.
func StillVanished(reports []Consumer, e Evidence, now time.Time) []Consumer {
	if len(e.Vanished) == 0 {
		return nil
	}
	return newSearch(nil, reports, e).missing(now, turnVanished)
}
