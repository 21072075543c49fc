package apply

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// configDraft gives out ids as configWrite gives out revisions, but from a counter of their own: a cluster that has only
// drafts has never held a configuration, and can still set the hold.
func configDraft(t *txn.Tx, c draft.Change) command.Result {
	if c.Discard != 0 {
		return discardDraft(t, c)
	}
	all := t.State.Configs.Drafts
	if err := draft.Validate(&c.Draft); err != nil {
		return t.Refuse(err)
	}
	replaced := all.Get(c.Replaces)
	if equal := draft.Find(all, &c.Draft); equal != nil {
		return t.Done(replaceDraft(t, replaced, equal))
	}
	if c.Replaces != 0 && replaced == nil {
		return t.Refuse(draft.ErrGone)
	}
	if err := draft.Room(c.Others(all), &c.Draft); err != nil {
		return t.Refuse(err)
	}
	d := draft.Clone(c.Draft)
	d.ID = max(t.State.Globals.LastDraft+1, t.Index)
	d.Time = t.Now
	t.State.Globals.LastDraft = d.ID
	replaceDraft(t, replaced, d)
	t.State.AddDraft(d)
	t.Webhooks.Append(draftEvent(outbox.ConfigDrafted, d, d.Author, d.Reason))
	return t.Done(true)
}

// replaceDraft ends a draft, which may be nil, in favor of another.
func replaceDraft(t *txn.Tx, old, successor *config.Draft) (replaced bool) {
	if old == nil || old == successor {
		return false
	}
	endDraft(t, old, config.Decision{Outcome: config.Replaced, By: successor.Author, Successor: successor.ID})
	announceDiscarding(t, old, successor.Author, draft.Replacing(successor.ID))
	return true
}

func discardDraft(t *txn.Tx, c draft.Change) command.Result {
	d := t.State.Configs.Drafts.Get(c.Discard)
	if d == nil {
		return t.Refuse(draft.ErrGone)
	}
	endDraft(t, d, config.Decision{Outcome: config.Discarded, By: c.Draft.Author, Reason: c.Draft.Reason})
	announceDiscarding(t, d, c.Draft.Author, c.Draft.Reason)
	return t.Done(true)
}

func endDraft(t *txn.Tx, d *config.Draft, decision config.Decision) {
	t.State.DropDrafts(func(other *config.Draft) bool { return other.ID == d.ID })
	if t.State.Rules().RecordsDecisions() {
		decision.Time = t.Now
		t.State.AddDecision(draft.Decided(d, decision))
	}
}

func announceDiscarding(t *txn.Tx, d *config.Draft, by registry.Origin, reason string) {
	if !t.State.Rules().AnnouncesDiscards() {
		return
	}
	event := draftEvent(outbox.ConfigDiscarded, d, by.Clean(), config.CutReason(reason))
	event.Drafter = draft.AuthorOf(d)
	t.Webhooks.Append(event)
}

// draftEvent names the key only of a draft that has one.
func draftEvent(kind outbox.Kind, d *config.Draft, by registry.Origin, reason string) outbox.Event {
	event := outbox.Event{Kind: kind, Namespace: d.Namespace(), Draft: d.ID, User: by.User, Addr: by.Addr, Reason: reason}
	if first := d.Ops[0].Key; first == d.Ops[len(d.Ops)-1].Key {
		event.Group, event.Name = first.Group, first.DataID
	}
	return event
}

// dropDraftsAfter removes the draft that a write has published, and those that hold texts of the keys which it has purged.
func dropDraftsAfter(t *txn.Tx, w *config.Write) (dropped bool) {
	if len(t.State.Configs.Drafts) == 0 {
		return false
	}
	var purged map[config.Key]bool
	for i := range w.Ops {
		if w.Ops[i].Action != config.Purge {
			continue
		}
		if purged == nil {
			purged = make(map[config.Key]bool)
		}
		purged[w.Ops[i].Key] = true
	}
	if w.Draft == 0 && purged == nil {
		return false
	}
	for _, d := range t.State.Configs.Drafts {
		switch {
		case d.ID == w.Draft:
			endDraft(t, d, config.Decision{Outcome: config.Approved, By: w.Author, Reason: draft.Remark(d, w.Reason)})
			dropped = true
		case slices.ContainsFunc(d.Ops, func(op config.Op) bool { return purged[op.Key] }):
			endDraft(t, d, config.Decision{Outcome: config.Discarded, By: w.Author, Reason: w.Reason})
			dropped = true
		}
	}
	return dropped
}
