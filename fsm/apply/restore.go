package apply

import (
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const (
	// maxStaged bounds a staged backup, in bytes.
	maxStaged = 2 << 30
	// stagedTTLMs is how long a staged backup outlives its last chunk.
	stagedTTLMs = 5 * 60 * 1000
)

var errNotStaged = registry.ErrGuardFailed.Because(
	"nothing was restored: another restore has started, or this one was silent for five minutes")

// dropAbandonedRestore frees the chunks of a restore whose node has stopped sending.
func dropAbandonedRestore(t *txn.Tx) {
	if s := t.State.Staged; len(s) > 0 && t.Now-s[len(s)-1].Time >= stagedTTLMs {
		t.State.Unstage()
	}
}

// switched reports whether the switch of a restore has been accepted already.
func switched(t *txn.Tx, id string) bool {
	return id == t.State.Globals.LastRestore || t.Switch != nil && id == t.Switch.ID
}

func restoreChunk(t *txn.Tx, c command.RestoreChunk) command.Result {
	staged, end := t.State.Staged, c.Offset+uint64(len(c.Data))
	switch {
	case c.ID == "" || c.Data == "":
		return t.Refuse(registry.ErrInvalid.Because("a chunk of a restore needs an id and data"))
	case c.Offset > maxStaged || end > maxStaged:
		return t.Refuse(registry.ErrInvalid.Because(fmt.Sprintf("the backup is larger than %d bytes", int64(maxStaged))))
	case switched(t, c.ID), c.ID == staged.ID() && end <= staged.Size():
		return t.Done(false)
	case c.ID != staged.ID() && c.Offset == 0:
		t.State.Unstage()
	case c.ID != staged.ID() || c.Offset != staged.Size():
		return t.Refuse(errNotStaged)
	}
	t.State.Stage(codec.StagedChunk{RestoreChunk: c, Time: t.Now})
	return t.Done(false)
}

// restoreSwitch only accepts the switch. Switch carries it out when the entry has ended.
func restoreSwitch(t *txn.Tx, c command.RestoreSwitch) command.Result {
	switch staged := t.State.Staged; {
	case c.ID == "":
		return t.Refuse(registry.ErrInvalid.Because("a restore needs an id"))
	case switched(t, c.ID):
		return t.Done(false)
	case t.Switch != nil || c.ID != staged.ID() || c.Size != staged.Size():
		return t.Refuse(errNotStaged)
	}
	t.Switch = &txn.Switch{RestoreSwitch: c, Backup: t.State.Unstage()}
	return t.Done(true)
}

// Switches reports whether an entry may need Switch. Such an entry must end its batch.
func Switches(e *command.Entry) bool {
	return slices.ContainsFunc(e.Commands, func(c command.Command) bool { return c.CommandKind() == command.KindRestoreSwitch })
}

// Switch builds the state that follows e, the last entry applied, if that accepted a RestoreSwitch,
// and completes the results of e. Otherwise, or when the backup is refused, the state is nil. Switch
// takes as long as reading a snapshot, but does not change t.State, so readers may go on.
func Switch(t *txn.Tx, e *command.Entry, results []command.Result) (*state.State, intern.Table) {
	accepted := t.Switch
	if t.Switch = nil; accepted == nil {
		return nil, intern.Table{}
	}
	next, texts, err := state.Read(accepted.Backup.Reader())
	if err == nil && next.Globals.Level > t.State.Globals.Level {
		err = fmt.Errorf("it needs feature level %d", next.Globals.Level)
	}
	if err != nil {
		// Without the cause: its wording may differ between versions, and results must not.
		err = registry.ErrInvalid.Because("the backup holds no valid state")
	} else {
		err = next.FitsMirrors(t.State.Mirrors)
	}
	if err != nil {
		next = nil
	} else {
		next.Succeed(t.State, accepted.RestoreSwitch, e.Time)
	}
	for i, c := range e.Commands {
		switch c, is := c.(command.RestoreSwitch); {
		case !is || c.ID != accepted.ID || results[i].Err != nil:
		case err != nil:
			results[i] = t.Refuse(err)
		default:
			results[i].Index = next.Index
		}
	}
	return next, texts
}
