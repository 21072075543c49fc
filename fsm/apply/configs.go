package apply

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// configWrite gives out revisions from the entry's index on. A restore moves the index ahead, so it
// never hands out a revision of the history that it cut off.
func configWrite(t *txn.Tx, w config.Write) command.Result {
	var drafter string
	if w.Draft != 0 {
		approved := t.State.Configs.Drafts.Get(w.Draft)
		if approved == nil {
			return t.Refuse(draft.ErrGone)
		}
		for _, change := range draft.Changes(approved) {
			if err := draft.Stale(approved, change, &t.State.Configs.View); err != nil {
				return t.Refuse(err)
			}
		}
		drafter = draft.AuthorOf(approved)
	}
	last := max(t.State.Globals.ConfigRevision, t.Index-1)
	plan, highest, err := t.State.Configs.Plan(t.State.Globals.Level, w, t.Now, last)
	if err != nil {
		return t.Refuse(err)
	}
	if highest > last {
		t.State.Globals.OnlyGenerated = leavesUnused(t, plan)
		t.State.Globals.ConfigRevision = highest
	}
	ceilings := t.State.Configs.Ceilings(w.Bounds)
	for _, r := range plan {
		t.State.ReplaceConfig(r)
		announceConfig(t, &w, r, drafter)
	}
	dropped := dropDraftsAfter(t, &w)
	dropExpiredConfigs(t)
	onlyEquals := config.KeepsTexts(plan)
	for _, ceiling := range ceilings {
		for r := range t.State.Configs.Excess(ceiling, onlyEquals) {
			t.State.ReplaceConfig(r)
		}
		if onlyEquals { // a repeat costs no text
			continue
		}
		for _, c := range t.State.Configs.Purges(ceiling, last) {
			purgeConfig(t, c)
		}
	}
	return t.Done(dropped || slices.ContainsFunc(plan, func(r config.Replacement) bool { return r.Before != r.After }))
}

// leavesUnused reports whether a cluster has had only generated configurations after a write.
func leavesUnused(t *txn.Tx, plan []config.Replacement) bool {
	if !t.State.Rules().IgnoresGenerated() || t.State.Globals.HasHadConfigs() {
		return false
	}
	return !slices.ContainsFunc(plan, func(r config.Replacement) bool { return r.Before != r.After && !r.Key.IsGenerated() })
}

// configHold does not ask whether the cluster is still unused: the proposer saw that, and a publish
// that overtakes its command must not cost the listener its copy.
func configHold(t *txn.Tx, c config.HoldChange) command.Result {
	before := t.State.Globals.ConfigHold
	t.State.Globals.ConfigHold = before.After(c, t.State.Globals.Level)
	return t.Done(t.State.Globals.ConfigHold != before)
}

// dropExpiredConfigs ends the histories of deleted configurations that are beyond their bounds.
func dropExpiredConfigs(t *txn.Tx) {
	level := t.State.Globals.Level
	for c := t.State.Configs.Expired(level, t.Now); c != nil; c = t.State.Configs.Expired(level, t.Now) {
		purgeConfig(t, c)
	}
}

func purgeConfig(t *txn.Tx, c *config.Config) {
	t.State.ReplaceConfig(config.Replacement{Key: c.Key, Before: c})
}

func liveConfigsIn(t *txn.Tx, namespace string) (n int) {
	for c := range t.State.Configs.StoredIn(namespace) {
		if c.Live() {
			n++
		}
	}
	return n
}
