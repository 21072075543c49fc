package txn

import (
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Webhooks appends the events of instances and services to the outbox. Without a webhook it only records outages.
type Webhooks struct{ tx *Tx }

// usableChange is the sum of what one entry did to the usable instances of a service.
type usableChange struct {
	gained int
	// cause is why the last one was lost.
	cause string
}

// Stamp is that of the current entry.
func (w Webhooks) Stamp() outbox.Stamp { return outbox.Stamp{Index: w.tx.Index, Time: w.tx.Now} }

// Append adds an event of the current entry.
func (w Webhooks) Append(e outbox.Event) {
	e.Stamp = w.Stamp()
	w.tx.State.Outbox.Append(w.tx.State.OutboxDigest(), e)
}

// instanceChanged takes instances as consumers see them; either may be nil. It also counts without a
// webhook, since a later command of the entry may add one.
func (w Webhooks) instanceChanged(e *Edit, before, after *registry.Instance) {
	switch was, is := outbox.Usable(before), outbox.Usable(after); {
	case w.tx.State.Mirrors.Has(e.Key.Namespace): // its outages are reported by its source
	case is && !was:
		e.usable.gained++
	case was && !is:
		e.usable.gained--
		e.usable.cause = w.causeOfLoss(after)
		if e.usable.cause != outbox.ByDeregistration && e.usable.cause != outbox.ByDisabling {
			w.tx.Observer.InstanceFailed(before.In(e.Key), before.Since, w.tx.Now)
		}
	}
}

func (w Webhooks) causeOfLoss(after *registry.Instance) string {
	switch cause := w.tx.Timeline.Cause; {
	case after != nil && !after.Healthy:
		return outbox.ByHealth
	case after != nil:
		return outbox.ByDisabling
	case cause == timeline.ByConnection || cause == timeline.ByNodeLost:
		return outbox.ByDisconnection
	case w.tx.Kind == command.KindEvictBatch:
		return outbox.ByExpiry
	}
	return outbox.ByDeregistration
}

// endEntry judges a service by the entry as a whole: consumers never see what lies between its commands.
// One entry can have two edits of a service, so the present instances decide. Only a loss or an outage looks at them.
func (w Webhooks) endEntry(e *Edit) {
	s, change := w.tx.State, e.usable
	e.usable = usableChange{}
	switch {
	case !s.Outbox.Active() && !s.Rules().RecordsOutages():
	case change.gained > 0 && s.Outbox.IsDown(e.Key) && outbox.Serves(w.tx.Services.Get(e.Key)):
		s.EndOutage(e.Key, w.Stamp(), "")
	case change.gained < 0 && !outbox.Serves(w.tx.Services.Get(e.Key)):
		s.Outbox.Down(s.OutboxDigest(), e.Key, w.Stamp(), change.cause, fallback.From(w.tx.Services.Get(e.Key)), s.Rules().RecordsOutages())
	}
}

// overrideChanged reports the start and the end of a drain; before or after may be nil.
func (w Webhooks) overrideChanged(before, after *registry.Override, cause timeline.Cause) {
	if !w.tx.State.Outbox.Active() || outbox.Drains(before) == outbox.Drains(after) {
		return
	}
	o, e := before, outbox.Event{Kind: outbox.InstanceUndrained}
	if origin := w.tx.Timeline.origin; origin != nil && cause != timeline.ByExpiry {
		e.User, e.Addr = origin.User, origin.Addr
	}
	switch {
	case outbox.Drains(after):
		o, e.Kind, e.Reason, e.Until = after, outbox.InstanceDrained, after.Reason, after.Until
	case cause == timeline.ByExpiry:
		e.Cause = outbox.ByExpiry
	case cause == timeline.ByDeregistration:
		e.Cause = outbox.ByDeregistration
	}
	k := o.Key.Service
	e.Namespace, e.Group, e.Name, e.Instance = k.Namespace, k.Group(), k.FullName(), o.Key.Address()
	w.Append(e)
}
