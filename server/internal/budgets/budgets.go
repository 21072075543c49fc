// Package budgets finds the state budget of a cluster. Every member holds the whole state, so that
// is the smallest budget of any member. It starts no goroutines.
package budgets

import (
	"cmp"
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Topic is the question for a member's own budget.
const Topic = "state budget"

// RoomTopic is the question for a member's memlimit.Limit.StateRoom, as a decimal number.
const RoomTopic = "state room"

const (
	askEvery   = 2 * time.Second
	askTimeout = time.Second
)

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	ID() string
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// Members knows the budgets of the members. It is safe for concurrent use.
type Members struct {
	cluster Cluster
	own     fit
	gate    *admission.Gate

	mu    sync.Mutex
	heard map[string]int64
}

// New gives the gate this node's own budget until a smaller one is known.
func New(cluster Cluster, own Memory, gate *admission.Gate) *Members {
	gate.SetBudget(admission.Budget{Bytes: own.Budget, Node: cluster.ID()})
	return &Members{cluster: cluster, own: fit{Memory: own}, gate: gate}
}

// Answer answers the question of Topic. It is empty until the state is known to fit, so the others keep the budget
// that this node had before its restart.
func (m *Members) Answer() []byte {
	if !m.own.counts() {
		return nil
	}
	return strconv.AppendInt(nil, m.own.Budget, 10)
}

// Run keeps the budgets up to date until ctx ends, and returns its error. Followers need them too: one may
// receive a restore, or become the leader, while the smallest member is down.
func (m *Members) Run(ctx context.Context) error {
	ticker := time.NewTicker(askEvery)
	defer ticker.Stop()
	for {
		m.checkFit(ctx)
		m.Refresh(ctx)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
}

// Refresh asks the members, and gives the smallest budget to the gate and the caller. A member that is
// down keeps the budget that it had: it must be able to load the state when it is back.
func (m *Members) Refresh(ctx context.Context) admission.Budget {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	answers := m.cluster.QueryPeers(ctx, Topic, nil)

	m.mu.Lock()
	defer m.mu.Unlock()
	smallest, heard := admission.Budget{Bytes: m.own.Budget, Node: m.cluster.ID()}, make(map[string]int64)
	if !m.own.counts() && m.own.excess() != nil {
		smallest.Bytes = 0
	}
	for _, member := range m.cluster.Members() {
		bytes, err := strconv.ParseInt(string(answers[member.ID]), 10, 64)
		if err != nil {
			bytes = m.heard[member.ID]
		}
		heard[member.ID] = bytes
		if bytes > 0 && (smallest.Bytes == 0 || bytes < smallest.Bytes) {
			smallest = admission.Budget{Bytes: bytes, Node: member.ID}
		}
	}
	smallest.Bytes = cmp.Or(smallest.Bytes, m.own.Budget) // a budget that is too small is better than none
	m.heard = heard
	m.gate.SetBudget(smallest)
	return smallest
}

// Rooms is the room for states of each member in bytes, 0 where it is unknown; own is this node's. For
// a member that does not tell, being older or down, it is twice the budget that was last heard of it,
// which is the same unless an operator has set the budget.
func (m *Members) Rooms(ctx context.Context, own int64) map[string]int64 {
	asking, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	answers := m.cluster.QueryPeers(asking, RoomTopic, nil)
	rooms, silent := map[string]int64{m.cluster.ID(): own}, []string(nil)
	for _, member := range m.cluster.Members() {
		if bytes, err := strconv.ParseInt(string(answers[member.ID]), 10, 64); err == nil {
			rooms[member.ID] = bytes
		} else if member.ID != m.cluster.ID() {
			silent = append(silent, member.ID)
		}
	}
	if len(silent) > 0 {
		m.Refresh(ctx)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, id := range silent {
		rooms[id] = 2 * m.heard[id]
	}
	return rooms
}
