package command

// RestoreChunk adds bytes to the staged backup, a snapshot file that RestoreSwitch makes the state.
// Offset 0 of a new ID replaces whatever is staged. A chunk that is already there changes nothing,
// so it may be proposed again; any other that does not continue the staged bytes is ErrGuardFailed.
type RestoreChunk struct {
	// ID names one restore.
	ID     string
	Offset uint64
	// Data holds bytes, not text.
	Data string
}

// RestoreSwitch replaces the state by the staged backup, after all other commands of its entry.
// The cluster keeps its id, members and feature level. From LevelKeptDrafts on it also keeps its drafts, unless the
// backup is of an unrelated cluster. Result.Index is the index of the new state.
//
// It may be proposed again: for the ID of the last restore it succeeds without a change. It is
// ErrGuardFailed unless Size bytes of ID are staged, and ErrInvalid when they hold no valid state.
type RestoreSwitch struct {
	ID   string
	Size uint64
	// KeepAccounts keeps the users, permissions, tokens and log-outs that the cluster has then.
	KeepAccounts bool
	// KeepLive keeps what running clients have registered then, by the rules at keeper in
	// fsm/state/keep_clients.go. It needs LevelLiveClients.
	KeepLive bool
}

// CommandKind is KindRestoreChunk.
func (RestoreChunk) CommandKind() Kind { return KindRestoreChunk }

// CommandKind is KindRestoreSwitch.
func (RestoreSwitch) CommandKind() Kind { return KindRestoreSwitch }
