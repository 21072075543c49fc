package table

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Sessions holds the records of sessions, by id and by the start of the node that holds
// them.
type Sessions struct {
	byID   map[string]*heldSession
	byNode map[start][]string // ids, sorted, never empty
}

// heldSession is a session's present record. Once it is lent, nothing of it may change.
type heldSession struct {
	*registry.Session
	lent atomic.Bool // readers set it side by side
}

func (h *heldSession) lend() *registry.Session {
	h.lent.Store(true)
	return h.Session
}

// start is one start of a node.
type start struct {
	node  string
	epoch uint64
}

func (a start) compare(b start) int {
	return cmp.Or(strings.Compare(a.node, b.node), cmp.Compare(a.epoch, b.epoch))
}

// NewSessions is an empty table.
func NewSessions() Sessions {
	return Sessions{byID: make(map[string]*heldSession), byNode: make(map[start][]string)}
}

// Get is a session, nil when it is not there. The record stays as it is.
func (s *Sessions) Get(id string) *registry.Session {
	if h := s.byID[id]; h != nil {
		return h.lend()
	}
	return nil
}

// Peek is Get for Apply: the record's Services hold only until the next Publications of that id.
func (s *Sessions) Peek(id string) *registry.Session {
	if h := s.byID[id]; h != nil {
		return h.Session
	}
	return nil
}

// Publications returns a session's Services for the caller to change in place and Put. They are
// copied only if a reader has them, so a publish costs the same however much the session publishes.
func (s *Sessions) Publications(id string) []registry.Publication {
	h := s.byID[id]
	if h == nil {
		return nil
	}
	if h.lent.Swap(false) {
		own := *h.Session
		own.Services = slices.Clone(own.Services)
		h.Session = &own
	}
	return h.Services
}

// Len is the number of sessions.
func (s *Sessions) Len() int { return len(s.byID) }

// Put adds a session or replaces the one of its id, which is of the same node and epoch.
func (s *Sessions) Put(next *registry.Session) {
	if h := s.byID[next.ID]; h != nil {
		h.Session = next
		return
	}
	at := start{next.Node, next.Epoch}
	ids := s.byNode[at]
	i, _ := slices.BinarySearch(ids, next.ID)
	s.byNode[at] = slices.Insert(ids, i, next.ID)
	s.byID[next.ID] = &heldSession{Session: next}
}

// Drop takes a session out that is there.
func (s *Sessions) Drop(old *registry.Session) {
	delete(s.byID, old.ID)
	at := start{old.Node, old.Epoch}
	ids := s.byNode[at]
	if i, found := slices.BinarySearch(ids, old.ID); found {
		ids = slices.Delete(ids, i, i+1)
	}
	if len(ids) == 0 {
		delete(s.byNode, at)
		return
	}
	s.byNode[at] = ids
}

// Nodes are the starts of nodes that hold sessions, by node and epoch.
func (s *Sessions) Nodes() []registry.SessionNode {
	starts := slices.SortedFunc(maps.Keys(s.byNode), start.compare)
	list := make([]registry.SessionNode, len(starts))
	for i, at := range starts {
		list[i] = registry.SessionNode{Node: at.node, Epoch: at.epoch, Sessions: len(s.byNode[at])}
	}
	return list
}

// Of are the sessions of one start of a node, by id, at most limit when that is above 0.
func (s *Sessions) Of(node string, epoch uint64, limit int) []registry.SessionRef {
	ids := s.byNode[start{node, epoch}]
	if limit > 0 && len(ids) > limit {
		ids = ids[:limit]
	}
	list := make([]registry.SessionRef, len(ids))
	for i, id := range ids {
		list[i] = registry.SessionRef{ID: id, Published: s.byID[id].Published}
	}
	return list
}

// List are all sessions in no order.
func (s *Sessions) List() []*registry.Session {
	list := make([]*registry.Session, 0, len(s.byID))
	for _, h := range s.byID { // order-free: the list is in no order
		list = append(list, h.lend())
	}
	return list
}

// SortSessions puts sessions in the order of their ids.
func SortSessions(list []*registry.Session) []*registry.Session {
	slices.SortFunc(list, func(a, b *registry.Session) int { return strings.Compare(a.ID, b.ID) })
	return list
}
