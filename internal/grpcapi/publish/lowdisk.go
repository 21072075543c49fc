package publish

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// handover is how long calls wait through refusals for low disk, since the leader may hand over to a node with space.
	// It tries that every 3 s.
	handover = 4 * time.Second
	// lowDiskMemory outlasts the pauses between a connection's attempts.
	lowDiskMemory = 10 * time.Second
)

var errLowDisk = registry.ErrDiskFull.Because("disk is nearly full; this node goes on trying while the connection lives")

// lowDisk is when a connection's sets were refused because the leader's disk is nearly full. That can last for hours.
// SDKs repeat their registrations one after another, so calls that waited in vain would hold up the accepted ones.
type lowDisk struct{ since, last time.Time }

// refused notes a refusal, and reports whether its callers are told.
func (d *lowDisk) refused(now time.Time) bool {
	if now.Sub(d.last) >= lowDiskMemory {
		d.since = now
	}
	d.last = now
	return d.lasts(now)
}

func (d *lowDisk) lasts(now time.Time) bool {
	return now.Sub(d.last) < lowDiskMemory && d.last.Sub(d.since) >= handover
}

// awaited reports whether a call waits for the want.
func awaited(w *want) bool { return len(w.waiters) > 0 }

// awaitedFirst moves the wants for which calls wait to the front of the queue, and counts them. While the disk is
// low, a refused call thus does not repeat all that was refused before. It needs mu.
func (s *session) awaitedFirst() int {
	others := slices.DeleteFunc(slices.Clone(s.queue), awaited)
	first := slices.DeleteFunc(s.queue, func(w *want) bool { return !awaited(w) })
	s.queue = append(first, others...)
	return len(first)
}
