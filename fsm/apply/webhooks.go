package apply

import (
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

func webhookSubscribe(t *txn.Tx, c outbox.Subscribe) command.Result {
	changed, err := t.State.Outbox.Subscribe(t.State.OutboxDigest(), c)
	if err != nil {
		return t.Refuse(err)
	}
	return t.Done(changed)
}

func webhookAdvance(t *txn.Tx, c outbox.Advance) command.Result {
	changed, err := t.State.Outbox.Advance(t.State.OutboxDigest(), c, t.State.Rules().CountsSkippedEvents())
	if err != nil {
		return t.Refuse(err)
	}
	return t.Done(changed)
}

func webhookSighting(t *txn.Tx, c outbox.Sighting) command.Result {
	return t.Done(t.State.Outbox.Sight(t.State.OutboxDigest(), c, t.Webhooks.Stamp()))
}

var configCauses = map[config.CauseKind]string{
	config.RolledBack: "rolled_back", config.Promoted: "promoted", config.Restored: "restored", config.Cloned: "cloned",
}

// announceConfig makes an event of each version that a write has added, unless that changed nothing. drafter is
// the author of the draft that the write publishes, if any.
func announceConfig(t *txn.Tx, w *config.Write, r config.Replacement, drafter string) {
	if !t.State.Outbox.Active() || r.Before == r.After {
		return
	}
	event := outbox.Event{Namespace: r.Key.Namespace, Group: r.Key.Group, Name: r.Key.DataID, Draft: w.Draft, Drafter: drafter}
	if r.After == nil { // a purge leaves no version
		if author := w.Author.Clean(); r.Before.Live() {
			event.Kind, event.User, event.Addr, event.Reason = outbox.ConfigDeleted, author.User, author.Addr, w.Reason
			t.Webhooks.Append(event)
		}
		return
	}
	for _, v := range r.After.Versions {
		if r.Before.Version(v.Revision) != nil || r.After.Repeats(v) {
			continue
		}
		event.Kind = outbox.ConfigChanged
		if v.Deleted() {
			event.Kind = outbox.ConfigDeleted
		}
		event.Gray, event.Revision, event.Cause = v.Gray.Name, v.Revision, configCauses[v.Cause.Kind]
		event.User, event.Addr, event.Reason = v.Author.User, v.Author.Addr, v.Reason
		t.Webhooks.Append(event)
	}
}
