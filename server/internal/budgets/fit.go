package budgets

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
)

// repeatLogAfter is the pause between two log lines about a state that does not fit.
const repeatLogAfter = time.Minute

// Replica is this node's copy of the state.
type Replica interface {
	// Ready is nil once the copy is complete.
	Ready() error
	StateBytes() int64
}

// Memory is what a node has for its state.
type Memory struct {
	Limit memlimit.Limit
	// Budget is its own state budget in bytes, 0 for none.
	Budget  int64
	Replica Replica
	Log     hclog.Logger
}

// fit notices a node that was started with too little memory for the state. Such a node is not ready, so that a
// rollout of the mistake stops there, and its budget does not count, so that the others go on taking writes.
type fit struct {
	Memory
	// proven is set once the whole state has fitted since the start. From then on the budget keeps it so.
	proven atomic.Bool
	// common is set while most members have no more memory. Turning clients away would then be an outage.
	common atomic.Bool
	logged time.Time // used by Run alone
}

// excess says by how much the state is too large, and is nil if it fits.
func (f *fit) excess() error {
	state, capacity := f.Replica.StateBytes(), f.Limit.StateCapacity(f.Budget)
	if capacity == 0 || state <= capacity {
		return nil
	}
	size := func(bytes int64) string { return humanize.IBytes(uint64(bytes)) }
	return fmt.Errorf("the state of %s does not fit this node's memory: its limit of %s (%s) has room for %s; restart it with more memory",
		size(state), size(f.Limit.Bytes), f.Limit.Source, size(capacity))
}

// settled reports whether the node and its budget count as any other.
func (f *fit) settled() bool {
	if !f.proven.Load() && f.Replica.Ready() == nil && f.excess() == nil {
		f.proven.Store(true)
	}
	return f.proven.Load() || f.common.Load()
}

// counts reports whether this node's budget binds the cluster. One that an operator has set below what the memory
// allows always does.
func (f *fit) counts() bool { return f.Budget < f.Limit.StateCapacity(f.Budget) || f.settled() }

// TooSmall returns an error if this node should get no new clients, because the state has not fitted its memory since
// its start and other members can serve instead.
func (m *Members) TooSmall() error {
	if m.own.settled() {
		return nil
	}
	return m.own.excess()
}

// checkFit logs a state that is too large, and finds out whether the others have more memory.
func (m *Members) checkFit(ctx context.Context) {
	err := m.own.excess()
	if err == nil {
		return
	}
	if time.Since(m.own.logged) >= repeatLogAfter {
		m.own.logged = time.Now()
		m.own.Log.Error("too little memory", "err", err)
	}
	own := m.own.Limit.StateRoom()
	rooms, small := m.Rooms(ctx, own), 0
	for _, room := range rooms {
		if room > 0 && room <= own+own/50 { // equal machines differ a little
			small++
		}
	}
	m.own.common.Store(2*small > len(rooms))
}
