package admission

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// The end of the budget is a reserve for small clients.
const (
	// reservePercent is the part of the budget that is not open to all.
	reservePercent = 15
	// stepPercent is how much of the reserve each sign of a flood closes; see signsOfFlood.
	stepPercent = 3
	// maxSigns is the number of those signs.
	maxSigns = 4
	// largeGroup: a group of clients is large when it holds more than the budget divided by this.
	largeGroup = 8
	// largeInstance is the size above which an instance is large, in bytes.
	largeInstance = 4 << 10
	// A client may use the reserve while heldFactor times what it holds and growthFactor times what it
	// asks for are still free. So the largest client is refused first, and leaves room for smaller ones.
	heldFactor, growthFactor = 2, 16
	// returnPercent is how far clients that come back may exceed the budget.
	returnPercent = 10
)

// Budget is how large the state may grow.
type Budget struct {
	// Bytes is 0 for no limit.
	Bytes int64
	// Node is the member whose setting it is.
	Node string
}

func (b *Budget) percent(n int64) int64 { return b.Bytes / 100 * n }

// openToAll reports whether a state of some bytes leaves the reserve untouched.
func (b *Budget) openToAll(bytes int64) bool {
	return b.Bytes == 0 || bytes <= b.Bytes-b.percent(reservePercent)
}

func (b *Budget) judge(v usage.View, d *usage.Demand, p pending) *refusal {
	l := v.Ledger()
	used := l.Totals.Sum() + p.bytes
	if d.Bytes() <= 0 || b.openToAll(used+d.Bytes()) {
		return nil
	}
	returns := d.Returns && b.takesBack(l, d, p)
	if returns && b.keepsClaims(l, d, p) {
		return nil
	}
	spare := b.Bytes - b.percent(stepPercent*b.signsOfFlood(l, d)) - used - growthFactor*d.Bytes()
	if spare >= 0 && (!d.Owned || spare >= heldFactor*(v.Held(d.Client, d.Service)+p.ahead)) {
		return nil
	}
	reason := fmt.Sprintf("state budget exceeded: the registry holds %s of %s (--state-budget of node %s)",
		size(used), size(b.Bytes), b.Node)
	if returns {
		return &refusal{limitBudget, reason + ", until the registrations of earlier connections have ended", registry.ErrOverloaded}
	}
	if used+d.Bytes() <= b.Bytes {
		reason += ", and the rest is kept for smaller clients"
	}
	return &refusal{limitBudget, reason, registry.ErrTooManyInstances}
}

// signsOfFlood counts what tells a flood over many connections or services from its neighbours: its
// address, its program or its namespace hold much of the state, or its instances are large.
func (b *Budget) signsOfFlood(l *usage.Ledger, d *usage.Demand) (signs int64) {
	if !d.Owned {
		return maxSigns
	}
	address, program := l.Groups(d.Client)
	for _, held := range [...]int64{address, program, l.Namespace(d.Service.Namespace).Bytes} {
		if held > b.Bytes/largeGroup {
			signs++
		}
	}
	if d.Largest > largeInstance {
		signs++
	}
	return signs
}

// takesBack reports whether there is room for a client that comes back. It is bounded too, or a
// client could fill the state, disconnect, fill it again and bring the first instances back.
func (b *Budget) takesBack(l *usage.Ledger, d *usage.Demand, p pending) bool {
	return d.Adds.Bytes <= 0 ||
		l.Totals[usage.Naming]+p.naming+d.Adds.Bytes <= max(b.Bytes+b.percent(returnPercent), l.Departures.Peak())
}

// keepsClaims reports whether there is room for the old claims that wait behind a client that comes
// back. Small instances have a little more of it.
func (b *Budget) keepsClaims(l *usage.Ledger, d *usage.Demand, p pending) bool {
	room := max(b.Bytes, l.Totals[usage.Naming])
	if d.Largest <= largeInstance {
		room += b.percent(returnPercent)
	}
	return d.Waiting == 0 || l.Totals[usage.Waiting]+p.waiting+d.Waiting <= room
}

func size(bytes int64) string { return humanize.IBytes(uint64(max(bytes, 0))) }
