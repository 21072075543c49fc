// Package leaderview holds what a node believes about the leader, and lets others wait
// until it believes something else. An Observer has one goroutine, that of Run.
package leaderview

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// View is what this node believes about the leader at one moment. It is immutable.
type View struct {
	// ID is the leader's node id, empty when none is known; Address is where its peer port is.
	ID      string
	Address string
	Term    uint64
	// Self tells that this node leads and takes commands.
	Self bool

	valid   context.Context // ends when a newer view is there
	replace context.CancelFunc
}

// Replaced is closed when a newer view is there.
func (v *View) Replaced() <-chan struct{} { return v.valid.Done() }

func newView(v View) *View {
	v.valid, v.replace = context.WithCancel(context.Background())
	return &v
}

func (v *View) same(o *View) bool {
	return v.ID == o.ID && v.Address == o.Address && v.Term == o.Term && v.Self == o.Self
}

// Succeeds tells whether v, seen after o, proves that the leader of o has been replaced.
func (v *View) Succeeds(o *View) bool {
	return v.ID != "" && v.Term >= o.Term && (v.ID != o.ID || v.Term != o.Term)
}

// Hint names the leader for a node that asked the wrong one; nil when none is known.
func (v *View) Hint() *peerpb.Hint {
	if v.ID == "" {
		return nil
	}
	return &peerpb.Hint{Id: v.ID, Address: v.Address, Term: v.Term}
}

// Observer publishes the newest view. Its methods are safe for concurrent use.
type Observer struct {
	local   *member.Local
	leads   func() uint64
	stopped <-chan struct{}

	waiting    atomic.Int64
	maxWaiting int

	mu      sync.Mutex // one update at a time
	current atomic.Pointer[View]
}

// New makes an observer. leads is the term in which this node leads and takes commands, 0
// without one. At most maxWaiting callers wait in Await, none after stopped is closed.
func New(local *member.Local, leads func() uint64, maxWaiting int, stopped <-chan struct{}) *Observer {
	o := &Observer{local: local, leads: leads, stopped: stopped, maxWaiting: maxWaiting}
	o.current.Store(newView(View{}))
	return o
}

// Load is the present view. It takes no lock.
func (o *Observer) Load() *View { return o.current.Load() }

// Waiting is how many callers wait in Await.
func (o *Observer) Waiting() int64 { return o.waiting.Load() }

// Refresh replaces the view by what Raft says now, if that differs.
func (o *Observer) Refresh() {
	o.mu.Lock()
	defer o.mu.Unlock()
	next := o.look()
	old := o.current.Load()
	if old.same(&next) {
		return
	}
	o.current.Store(newView(next))
	old.replace()
}

// look builds the view from what Raft says. While this node leads for Raft but takes no
// commands yet, no leader is named: nobody could use it.
func (o *Observer) look() View {
	r := o.local.Raft()
	if r == nil {
		return View{}
	}
	term := r.CurrentTerm()
	address, id := r.LeaderWithID()
	if id == "" {
		return View{Term: term}
	}
	if id != o.local.ID() {
		return View{ID: member.NodeOf(id), Address: string(address), Term: term}
	}
	if open := o.leads(); open != 0 {
		return View{ID: o.local.Node, Address: o.local.Address, Term: open, Self: true}
	}
	return View{Term: term}
}

// Run keeps the view fresh until ctx ends: at each of Raft's observations, and now and
// then, since observations may be dropped.
func (o *Observer) Run(ctx context.Context, r *raft.Raft) {
	events := make(chan raft.Observation, 64)
	observer := raft.NewObserver(events, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	r.RegisterObserver(observer)
	defer r.DeregisterObserver(observer)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		o.Refresh()
		select {
		case <-ctx.Done():
			return
		case <-events:
		case <-tick.C:
		}
	}
}
