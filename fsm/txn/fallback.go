package txn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/notify"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

// borrowing chooses the sources of services at the end of each entry. The end of a batch would not do, because nodes cut
// the log into different batches. It is the fallback.Finder and Lister of the state after the commands so far.
type borrowing struct {
	tx *Tx
	// changed are the scopes whose rules the current entry has replaced.
	changed []changedScope
}

type changedScope struct {
	fallback.Scope
	by *registry.Origin
}

func (b *borrowing) Service(k registry.ServiceKey) *registry.Service { return b.tx.Services.Get(k) }

func (b *borrowing) Services(namespace string) []*registry.Service {
	return b.tx.Services.in(namespace)
}

// SetFallback replaces or removes the rule of a scope. Its services switch at the end of the entry.
func (t *Tx) SetFallback(r *fallback.Rule) error {
	rules, err := t.State.Fallbacks.With(r)
	if err != nil {
		return err
	}
	by := cmp.Or(t.Timeline.origin, &registry.Origin{})
	t.Webhooks.Append(outbox.Event{
		Kind: outbox.ServiceSwitched, Namespace: r.Namespace, Group: r.Group, User: by.User, Addr: by.Addr,
		From: strings.Join(t.State.Fallbacks.Get(r.Scope).Names(), ","), To: strings.Join(r.Names(), ","),
	})
	t.State.SetFallbacks(rules)
	t.borrowing.changed = append(t.borrowing.changed, changedScope{r.Scope, t.Timeline.origin})
	return nil
}

func (b *borrowing) endEntry() {
	t, rules := b.tx, b.tx.State.Fallbacks
	if len(rules.All()) == 0 && len(b.changed) == 0 {
		return
	}
	// Only what the commands have changed is passed on, since nobody borrows a borrowed list.
	edited := t.Services.dirty
	t.Timeline.Cause, t.Timeline.silentMs = timeline.ByRequest, 0
	for _, scope := range b.changed {
		t.Timeline.origin = scope.by
		for _, k := range rules.Candidates(scope.Scope, b) {
			b.choose(k, true)
		}
	}
	b.changed, t.Timeline.origin = nil, nil
	for _, e := range edited {
		if e.changed != t.Index {
			continue
		}
		b.choose(e.Key, false)
		for k := range rules.Borrowers(e.Key) {
			b.choose(k, false)
		}
	}
}

// choose gives a service a new revision and stamp if its source, or that source's list, has changed in this entry.
func (b *borrowing) choose(k registry.ServiceKey, byRule bool) {
	t, own := b.tx, b.changeOf(k)
	if own != nil && own.borrowed != nil {
		return
	}
	was, _ := b.Service(k).Source()
	source := t.State.Fallbacks.Choose(k, b)
	// What consumers had before the entry was the list of this service.
	before := cmp.Or(was, k)
	change := b.changeOf(before)
	if source == was && (before == k || change == nil && own == nil) {
		return
	}
	e := t.Services.Edit(k)
	e.borrowed = &notify.Borrowed{Source: source}
	if change != nil {
		e.borrowed.Changes, e.urgent = change.changes, e.urgent || change.urgent
	}
	if source != was {
		e.Draft.SetSource(source, t.Now)
		b.reportSwitch(e, was, byRule)
	}
	e.edited = true
	if own == nil || e.Draft.Service().Revision != t.Index { // it may have been deleted and created again
		t.Services.show(e)
	}
}

// changeOf is the edit of a service that the current entry has changed visibly, or nil.
func (b *borrowing) changeOf(k registry.ServiceKey) *Edit {
	if e := b.tx.Services.find(k); e != nil && e.changed == b.tx.Index {
		return e
	}
	return nil
}

// reportSwitch tells listeners, the timeline and the webhooks. A new rule has one webhook event for all services that
// have nothing of their own, since there may be thousands.
func (b *borrowing) reportSwitch(e *Edit, was registry.ServiceKey, byRule bool) {
	t, source := b.tx, e.borrowed.Source
	e.urgent = true
	if t.Services.wantEvents {
		diff := registry.Diff(b.Service(cmp.Or(was, e.Key)), b.Service(cmp.Or(source, e.Key)))
		e.borrowed.Changes = withDiff(e.borrowed.Changes, diff)
	}
	from, to := fallback.SourceName(e.Key, was), fallback.SourceName(e.Key, source)
	t.Timeline.Service(e.Key, timeline.ServiceEdited, timeline.SwitchDetail(from, to))
	if !byRule || e.Draft.Service().Len() > 0 {
		t.Webhooks.Append(outbox.Switched(e.Key, from, to))
	}
}

// withDiff returns a copy, since the changes also belong to another event.
func withDiff(changes []notify.InstanceEvent, diff registry.Change) []notify.InstanceEvent {
	changes = slices.Grow(slices.Clip(changes), len(diff.Removed)+len(diff.Modified)+len(diff.Added))
	for _, in := range diff.Removed {
		changes = append(changes, notify.InstanceEvent{Reason: notify.ReasonEdited, Before: in})
	}
	for _, m := range diff.Modified {
		changes = append(changes, notify.InstanceEvent{Reason: notify.ReasonEdited, Before: m.Before, After: m.After})
	}
	for _, in := range diff.Added {
		changes = append(changes, notify.InstanceEvent{Reason: notify.ReasonEdited, After: in})
	}
	return changes
}
