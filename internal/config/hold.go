package config

import "github.com/rollcall-io/rollcall/registry/command"

// Hold says whether listeners are left their copies of configurations that the cluster knows nothing
// about. A cluster that has lost its data would otherwise make every client delete the last copy. The
// numbers are stored in snapshots.
type Hold uint8

// The states of the hold.
const (
	// HoldUnset is the state of a new cluster, and the only one that a listener can change.
	HoldUnset Hold = iota
	HoldSet
	// HoldRestored follows a restore, and HoldReleased an operator's command.
	HoldRestored
	HoldReleased
)

// HoldChange is the command that sets the hold if it is HoldUnset, or releases it for good. It may be
// proposed again.
type HoldChange struct{ Release bool }

// CommandKind is command.KindConfigHold.
func (HoldChange) CommandKind() command.Kind { return command.KindConfigHold }

// After is the hold after a command.
func (h Hold) After(c HoldChange) Hold {
	switch {
	case c.Release:
		return HoldReleased
	case h == HoldUnset:
		return HoldSet
	}
	return h
}

// AfterRestore is the hold after the restore of a backup's configurations. A backup that was taken
// under the hold, such as the undo file, lacks what the listeners have, so it brings the hold along.
func (h Hold) AfterRestore(backup Hold) Hold {
	switch {
	case h == HoldReleased:
		return h
	case backup == HoldSet:
		return HoldSet
	}
	return HoldRestored
}
