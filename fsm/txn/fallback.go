package txn

import (
	"cmp"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// maxReported bounds, for one entry, the reported switches of services that have nothing of their own. A drain of a whole source
// switches each service in every borrower, which would erase the timeline and the webhooks' backlog.
const maxReported = 1000

// borrowing chooses the sources of services at the end of each entry. The end of a batch would not do, because nodes cut
// the log into different batches. It is the fallback.Finder and Lister of the state after the commands so far.
type borrowing struct {
	tx *Tx
	// changed are the scopes whose rules the current entry has replaced.
	changed  []changedScope
	reported int
	// last is the event of the last borrower without instances, and from its earlier source. The next mostly has the same.
	last *notify.Borrowed
	from registry.ServiceKey
}

type changedScope struct {
	fallback.Scope
	by *registry.Origin
	// reranked says that the rule is the same, and one of its sources has become stale or live.
	reranked bool
}

func (b *borrowing) Service(k registry.ServiceKey) *registry.Service { return b.tx.Services.Get(k) }

func (b *borrowing) Services(namespace string) []*registry.Service {
	return b.tx.Services.In(namespace)
}

// SetFallback replaces or removes the rule of a scope. Its services switch at the end of the entry.
func (t *Tx) SetFallback(r *fallback.Rule) error {
	rules, err := t.State.Fallbacks.With(r)
	if err != nil {
		return err
	}
	event := fallback.Changed(r.Scope, t.State.Fallbacks, rules)
	if by := t.Timeline.origin; by != nil {
		event.User, event.Addr = by.User, by.Addr
	}
	t.Webhooks.Append(event)
	t.State.SetFallbacks(rules)
	t.borrowing.changed = append(t.borrowing.changed, changedScope{Scope: r.Scope, by: t.Timeline.origin})
	return nil
}

// SetMirrors replaces the records. Where a source becomes stale or live, its borrowers choose again at the end of the entry.
func (t *Tx) SetMirrors(next mirror.Mirrors) {
	before, sameRanks := t.State.Fallbacks, slices.Equal(t.State.Mirrors.Stale(), next.Stale())
	t.State.SetMirrors(next)
	if sameRanks {
		return
	}
	reranked := func(s fallback.Scope) bool { return before.Stale(s.Namespace) != t.State.Fallbacks.Stale(s.Namespace) }
	for _, r := range before.All() {
		if len(r.Sources) > 1 && slices.ContainsFunc(r.Sources, reranked) {
			t.borrowing.changed = append(t.borrowing.changed, changedScope{Scope: r.Scope, reranked: true})
		}
	}
}

func (b *borrowing) endEntry() {
	t, rules := b.tx, b.tx.State.Fallbacks
	if len(rules.All()) == 0 && len(b.changed) == 0 {
		return
	}
	// Only what the commands have changed is passed on, since nobody borrows a borrowed list.
	edited := t.Services.dirty
	b.reported, b.last = 0, nil
	t.Timeline.Cause, t.Timeline.silentMs = timeline.ByRequest, 0
	for _, scope := range b.changed {
		t.Timeline.origin = scope.by
		for _, k := range rules.Candidates(scope.Scope, b) {
			b.choose(k, rules.For(k), !scope.reranked)
		}
	}
	b.changed, t.Timeline.origin = nil, nil
	for _, e := range edited {
		if e.changed != t.Index {
			continue
		}
		b.choose(e.Key, rules.For(e.Key), false)
		for k, rule := range rules.BorrowersWithRules(e.Key) {
			b.choose(k, rule, false)
		}
	}
}

// choose gives a service a new revision and stamp if its source, or that source's list, has changed in this entry.
// rule is the one that applies to it, or nil. It runs for each borrower of each change, so it looks the service up once.
func (b *borrowing) choose(k registry.ServiceKey, rule *fallback.Rule, byRule bool) {
	t := b.tx
	e := t.Services.find(k)
	own := b.ifChanged(e)
	if own != nil && own.borrowed != nil {
		return
	}
	svc := t.Services.present(k, e)
	was, _ := svc.Source()
	source := t.State.Fallbacks.ChooseBy(rule, k, svc, b)
	// What consumers had before the entry was the list of this service.
	before := cmp.Or(was, k)
	change := b.ifChanged(t.Services.find(before))
	if source == was && (before == k || change == nil && own == nil) {
		return
	}
	if e == nil {
		e = t.Services.begin(k, svc)
	}
	t.Services.resume(e)
	e.borrowed = b.event(e, was, source, change)
	if change != nil {
		e.limitLeeway(change.leeway())
	}
	if source != was {
		e.limitLeeway(notify.NoLeeway)
		e.Draft.SetSource(source, t.Now)
		b.reportSwitch(e, was, byRule)
	}
	e.edited = true
	if own == nil || e.Draft.Service().Revision != t.Index { // it may have been deleted and created again
		t.Services.show(e)
	}
}

// ifChanged returns an edit, which may be nil, only if the current entry has changed its service visibly.
func (b *borrowing) ifChanged(e *Edit) *Edit {
	if e != nil && e.changed == b.tx.Index {
		return e
	}
	return nil
}

// event is what the entry did to the list of a borrower: the changes of its earlier list, if any, and then the switch.
func (b *borrowing) event(e *Edit, was, source registry.ServiceKey, change *Edit) *notify.Borrowed {
	shares := e.Draft.Service().Len() == 0 && len(e.changes) == 0
	if shares && b.last != nil && b.from == was && b.last.Source == source {
		return b.last
	}
	event := &notify.Borrowed{Source: source}
	if change != nil {
		event.Changes = change.changes
	}
	if source != was && b.tx.Services.wantEvents {
		event.Changes = withDiff(event.Changes, registry.Diff(b.Service(cmp.Or(was, e.Key)), b.Service(cmp.Or(source, e.Key))))
	}
	if shares {
		b.last, b.from = event, was
	}
	return event
}

// reportSwitch tells the timeline and the webhooks. The webhook event of a changed rule stands for the services that have nothing of their own.
func (b *borrowing) reportSwitch(e *Edit, was registry.ServiceKey, byRule bool) {
	own := e.Draft.Service()
	bare := len(own.Clusters) == 0 && !own.Manual && own.MinInstances == nil
	if bare {
		if b.reported == maxReported {
			return
		}
		b.reported++
	}
	from, to := fallback.SourceName(e.Key, was), fallback.From(own)
	b.tx.Timeline.Service(e.Key, timeline.ServiceEdited, timeline.SwitchDetail(from, to))
	if !byRule || !bare {
		b.tx.Webhooks.Append(outbox.Switched(e.Key, from, to))
	}
	// Its outage was announced with the source that served in its place, which receivers may have ignored.
	if to == "" && !outbox.Serves(own) && b.tx.State.Outbox.IsDown(e.Key) {
		down := outbox.Switched(e.Key, from, "")
		down.Kind, down.Cause = outbox.ServiceDown, fallback.BorrowingEnded
		b.tx.Webhooks.Append(down)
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
