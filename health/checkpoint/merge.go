package checkpoint

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
)

const (
	// Valid is how old a list may be at a take-over. In an older one too many may
	// have come back without this node's knowledge.
	Valid = 10 * time.Second
	// MaxGrowth bounds how much a list's ages grow until the take-over: the time for
	// which beats are still taken after the last answered batch, and the time between two
	// batches (both of health/forward). Clients that were refused for longer must not look
	// silent for it.
	MaxGrowth = 4 * time.Second
)

// Silence is for how long a lease has been silent when a leader takes it over.
type Silence struct {
	// Age is the time since its last renewal as far as that is known, 0 when it was renewed.
	Age time.Duration
	// GraceUsed is how much of Age passed under leaders that had taken it over silent.
	GraceUsed time.Duration
	grant     registry.Position
}

// Restored is what a take-over knows of leases. It never changes; the zero value knows
// nothing.
type Restored struct{ leases map[uint32]Silence }

// Of is what is known of a lease, found false when nothing is.
func (r Restored) Of(ref registry.LeaseRef) (s Silence, found bool) {
	s, found = r.leases[ref.Number]
	if !found || s.grant != ref.Grant {
		return Silence{}, false
	}
	return s, true
}

// Silent is the number of leases that start with an age.
func (r Restored) Silent() (n int) {
	for _, s := range r.leases {
		if s.Age > 0 {
			n++
		}
	}
	return n
}

// Merge makes one view of what several nodes note as a term begins. It keeps the newest
// list of the highest term; a lease with a later beat on any node starts afresh. Lists that
// are too old, too long or not of an earlier term are left out.
func Merge(all []liveness.SilentNotes, term uint64) Restored {
	newest := -1
	for i, n := range all {
		if !usable(n, term) {
			continue
		}
		if newest < 0 || n.Term > all[newest].Term || n.Term == all[newest].Term && n.Age < all[newest].Age {
			newest = i
		}
	}
	if newest < 0 {
		return Restored{}
	}
	leases := make(map[uint32]Silence, len(all[newest].Leases))
	grown := min(ms(all[newest].Age), MaxGrowth)
	for _, l := range all[newest].Leases {
		s := Silence{grant: l.Grant}
		if l.Age > 0 {
			s.Age, s.GraceUsed = ms(l.Age)+grown, ms(min(l.Given, l.Age))
		}
		leases[l.Number] = s
	}
	for _, n := range all {
		if !usable(n, term) {
			continue
		}
		for _, l := range n.Leases {
			if s, found := leases[l.Number]; found && l.Age == 0 && s.grant == l.Grant {
				leases[l.Number] = Silence{grant: l.Grant}
			}
		}
	}
	return Restored{leases}
}

func usable(n liveness.SilentNotes, term uint64) bool {
	return n.Term < term && ms(n.Age) <= Valid && len(n.Leases) <= liveness.MaxSilentLeases
}

func ms(n uint32) time.Duration { return time.Duration(n) * time.Millisecond }
