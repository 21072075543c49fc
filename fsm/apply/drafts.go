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
	if draft.Find(all, &c.Draft) != nil {
		return t.Done(false)
	}
	if err := draft.Room(all, &c.Draft); err != nil {
		return t.Refuse(err)
	}
	d := draft.Clone(c.Draft)
	d.ID = max(t.State.Globals.LastDraft+1, t.Index)
	d.Time = t.Now
	t.State.Globals.LastDraft = d.ID
	t.State.AddDraft(d)
	t.Webhooks.Append(draftEvent(outbox.ConfigDrafted, d, d.Author, d.Reason))
	return t.Done(true)
}

func discardDraft(t *txn.Tx, c draft.Change) command.Result {
	d := t.State.Configs.Drafts.Get(c.Discard)
	if d == nil {
		return t.Refuse(draft.ErrGone)
	}
	t.State.DropDrafts(func(other *config.Draft) bool { return other.ID == d.ID })
	if t.State.Rules().AnnouncesDiscards() {
		event := draftEvent(outbox.ConfigDiscarded, d, c.Draft.Author.Clean(), config.CutReason(c.Draft.Reason))
		event.Drafter = draft.AuthorOf(d)
		t.Webhooks.Append(event)
	}
	return t.Done(true)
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
	return t.State.DropDrafts(func(d *config.Draft) bool {
		return d.ID == w.Draft || slices.ContainsFunc(d.Ops, func(op config.Op) bool { return purged[op.Key] })
	})
}
