package snapshot

import "sync/atomic"

// View shows the snapshots of one service through a filter. It is safe for concurrent use.
// A nil View shows everything.
type View struct {
	parent *View
	keep   func(*Instance) bool
	turn   atomic.Uint64 // its own, so that views do not skip one another's instances
	last   atomic.Pointer[filtered]
}

type filtered struct{ from, to *Snapshot }

// Narrow returns a view of the instances that pass both v and keep.
func (v *View) Narrow(keep func(*Instance) bool) *View { return &View{parent: v, keep: keep} }

// Of filters a snapshot. It remembers the last result, so only a new snapshot allocates.
func (v *View) Of(s *Snapshot) *Snapshot {
	if v == nil {
		return s
	}
	last := v.last.Load()
	if last == nil || last.from != s {
		last = &filtered{s, v.parent.Of(s).filter(v.keep, &v.turn)}
		v.last.Store(last)
	}
	return last.to
}
