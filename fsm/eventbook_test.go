package fsm

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// eventBook counts events and keeps the last reason.
type eventBook struct {
	count int
	last  notify.Reason
}

func (b *eventBook) EventsApplied(_ time.Time, events []notify.ServiceEvent) {
	b.count += len(events)
	for _, e := range events {
		for _, c := range e.Changes {
			b.last = c.Reason
		}
	}
}
func (b *eventBook) EventsReset(uint64) {}

func (*eventBook) EventsReplaced(time.Time, uint64, []notify.ServiceEvent, bool) {}
