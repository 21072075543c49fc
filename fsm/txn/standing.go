package txn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// maxRuleDetail bounds the text of a rule in each of its events.
const maxRuleDetail = 400

// typicalChanges saves most services the regrowth of their event, while other writes wait.
const typicalChanges = 16

// ReplaceStandingDrain begins, changes or ends the rule of one selector; either rule may be nil. Each service with a
// matching instance gets one event, since an event for each instance would erase the timeline.
func (t *Tx) ReplaceStandingDrain(before, after *standing.Rule) {
	t.State.ReplaceStandingDrain(before, after)
	if before != nil && after != nil && before.Reason == after.Reason { // a pipeline repeats the command to wait again
		return
	}
	rule, kind := cmp.Or(after, before), timeline.OverrideSet
	if after == nil {
		kind = timeline.OverrideCleared
	}
	label := rule.Label()
	label = strings.ToValidUTF8(label[:min(len(label), maxRuleDetail)], "")
	for _, svc := range t.Services.In(rule.Namespace) {
		if rule.Covers(svc.Key) && t.showAgain(svc, rule, after == nil) {
			t.Timeline.Service(svc.Key, kind, label)
		}
	}
	if before == nil || after == nil {
		t.Webhooks.standingDrainChanged(rule, after == nil)
	}
}

// showAgain publishes the instances of a service that a rule matches, and reports whether there are any.
func (t *Tx) showAgain(svc *registry.Service, rule *standing.Rule, ended bool) (matched bool) {
	var e *Edit
	for _, in := range svc.Instances() {
		if !rule.Matches(in) {
			continue
		}
		matched = true
		shown := in.Withheld()
		if ended {
			shown = t.State.StandingDrains.Show(svc.Key, standing.Released(in))
		}
		if shown.IsWithheld() != in.IsWithheld() {
			if e == nil {
				e = t.Services.Edit(svc.Key)
				e.changes = slices.Grow(e.changes, min(svc.Len(), typicalChanges))
			}
			t.Services.noteChange(e, e.Draft.Put(shown), shown)
		}
	}
	if e != nil {
		t.Services.show(e) // once, or a large service's stamp would run ahead of the clock
	}
	return matched
}

func (w Webhooks) standingDrainChanged(r *standing.Rule, ended bool) {
	e := outbox.Event{Kind: outbox.InstanceUndrained, Namespace: r.Namespace, Group: r.Group, Name: r.Name(), Selector: r.Joined()}
	if !ended {
		e.Kind, e.Reason, e.Until = outbox.InstanceDrained, r.Reason, r.Until
	}
	if origin := w.tx.Timeline.origin; w.tx.Timeline.Cause == timeline.ByExpiry {
		e.Cause = outbox.ByExpiry
	} else if origin != nil {
		e.User, e.Addr = origin.User, origin.Addr
	}
	w.Append(e)
}
