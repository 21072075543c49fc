package history

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Outages are the times in which services had no serving instance. Until is 0 in an outage that still lasts.
type Outages struct {
	all       []outbox.Gap
	byService map[registry.ServiceKey][]outbox.Gap
}

// NewOutages takes the outages of the visible services that had not ended before since.
func NewOutages(open []*outbox.Outage, ended []*outbox.Gap, since int64, visible func(registry.ServiceKey) bool) Outages {
	o := Outages{byService: map[registry.ServiceKey][]outbox.Gap{}}
	for _, gap := range ended {
		if gap.Until >= since && visible(gap.Service) {
			o.all = append(o.all, *gap)
		}
	}
	for _, outage := range open {
		if outage.Cause != outbox.Dismissed && visible(outage.Service) { // a dismissed one is also among the ended
			o.all = append(o.all, outbox.Gap{Service: outage.Service, Since: outage.Since, Cause: outage.Cause})
		}
	}
	for _, gap := range o.all {
		o.byService[gap.Service] = append(o.byService[gap.Service], gap)
	}
	return o
}

// endBetween reports whether an outage of a service ended after one time, and no later than another.
func (o Outages) endBetween(k registry.ServiceKey, after, until int64) bool {
	return slices.ContainsFunc(o.byService[k], func(gap outbox.Gap) bool { return after < gap.Until && gap.Until <= until })
}

// touch reports whether a service was down at any moment of a span, including both its ends.
func (o Outages) touch(k registry.ServiceKey, from, to int64) bool {
	return slices.ContainsFunc(o.byService[k], func(gap outbox.Gap) bool { return gap.Since <= to && (gap.Until == 0 || gap.Until >= from) })
}

// Lines has a line for each outage that began or ended from since on; a service that was retired last month is no change of today.
// The line stands at the outage's start, between what caused it and what ended it.
func (o Outages) Lines(since, now int64, mayBeEmpty func(registry.ServiceKey) bool) (lines []*Line) {
	for _, gap := range slices.Backward(o.all) {
		if max(gap.Since, gap.Until) < since || mayBeEmpty(gap.Service) {
			continue
		}
		l, end := serviceLine(apiv1.ChangeOutage, gap.Service, gap.Since), now
		l.Outage = &apiv1.Outage{Cause: gap.Cause, Deleted: gap.Deleted}
		if gap.Until != 0 {
			l.Outage.Ended, end = apiv1.Time(gap.Until), gap.Until
		}
		length := time.Duration(max(0, end-gap.Since)) * time.Millisecond // the start is by the leader's clock
		if length > time.Second {
			length = length.Round(time.Second)
		}
		l.Outage.Length = apiv1.Duration(length)
		lines = append(lines, l)
	}
	return lines
}

var outageCauses = map[string]string{
	outbox.ByDeregistration: ": its last instance deregistered",
	outbox.ByDisconnection:  ": its last instance lost its connection",
	outbox.ByExpiry:         ": its last instance stopped sending heartbeats",
	outbox.ByHealth:         ": its last instance became unhealthy",
	outbox.ByDisabling:      ": its last instance was drained or disabled",
	outbox.ByRestore:        ": a restore removed its instances",
	fallback.BorrowingEnded: ": it lost the list of its fallback",
}

func outageSummary(o *apiv1.Outage) string {
	text := "down for " + time.Duration(o.Length).String()
	switch {
	case o.Ended.IsZero():
		text += " so far"
	case o.Deleted:
		text += ", until the service was deleted"
	}
	return text + outageCauses[o.Cause]
}
