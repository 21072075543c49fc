package config

import "github.com/rollcall-io/rollcall/internal/registry/command"

// Hold says whether clients are left their copies of configurations that the cluster knows nothing
// about. A cluster that has lost its data would otherwise make every client delete the last copy. The
// numbers are stored in snapshots.
type Hold uint8

// The states of the hold.
const (
	// HoldUnset is the state of a new cluster, and the only one that a listener can change.
	HoldUnset Hold = iota
	// HoldSet covers only listeners. It was set below command.LevelHeldReads, and keeps that meaning.
	HoldSet
	// HoldReleased follows a restore or an operator's command, and is final.
	HoldReleased
	// HoldReads covers reads and fuzzy watches too.
	HoldReads
)

// On reports whether the hold covers anything.
func (h Hold) On() bool { return h == HoldSet || h == HoldReads }

// HoldChange is the command that sets the hold if it is HoldUnset, or releases it for good. It may be
// proposed again.
type HoldChange struct{ Release bool }

// CommandKind is command.KindConfigHold.
func (HoldChange) CommandKind() command.Kind { return command.KindConfigHold }

// After is the hold after a command at a feature level.
func (h Hold) After(c HoldChange, level uint32) Hold {
	switch {
	case c.Release:
		return HoldReleased
	case h != HoldUnset:
		return h
	case level < command.LevelHeldReads:
		return HoldSet
	}
	return HoldReads
}

// AfterRestore is the hold after the restore of a backup. One that has never held a configuration, such as the
// first backup of the emptied cluster, is no reason to delete the last copies.
func (h Hold) AfterRestore(hasHadConfigs bool) Hold {
	if !hasHadConfigs {
		return h
	}
	return HoldReleased
}
