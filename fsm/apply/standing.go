package apply

import (
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func standingDrain(t *txn.Tx, c standing.Change) command.Result {
	after, err := standing.NewRule(c.Rule)
	if err == nil && !c.End {
		err = t.State.StandingDrains.Room(&after.Selector)
	}
	if err != nil {
		return t.Refuse(err)
	}
	before := t.State.StandingDrains.Get(&after.Selector)
	switch {
	case c.End && before == nil:
		return t.Done(false)
	case c.End:
		after = nil
	case before == nil:
		after.Since, after.Index = t.Now, t.Index
	case before.Reason == after.Reason && before.Until == after.Until:
		return t.Done(false)
	default:
		after.Since, after.Index = before.Since, before.Index
	}
	t.ReplaceStandingDrain(before, after)
	return t.Done(true)
}

// expireStandingDrain ends at most one rule, because each walks a whole namespace while other writes wait.
func expireStandingDrain(t *txn.Tx, now int64) (changed bool) {
	r := t.State.StandingDrains.Due(now)
	if r != nil {
		t.Timeline.Cause = timeline.ByExpiry
		t.ReplaceStandingDrain(r, nil)
	}
	return r != nil
}
