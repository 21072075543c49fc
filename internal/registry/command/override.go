package command

import (
	"github.com/rollcall-io/rollcall/internal/registry"
)

// OverrideSet puts an override in place of the one that its key has. Neither instance nor service
// need exist. Since and Revision are ignored. An equal override changes nothing; a new one beyond
// registry.MaxOverrides is ErrInvalid.
type OverrideSet struct {
	Override registry.Override
	// KeepsEnabled and KeepsValues say that the request was not about Enabled, or not about Weight and Metadata. That part
	// is only carried over and keeps its age; see Call. Any other part counts as set now, even to the same values.
	KeepsEnabled, KeepsValues bool
}

// OverrideClear removes a key's override. Nothing there: success without change.
type OverrideClear struct{ Key registry.InstanceKey }

// OverrideExpire removes the overrides that end at or before Now, the leader's wall clock in
// milliseconds: at most MaxExpired, the earliest first. It names no keys, so an override that was
// extended meanwhile stays. Of an override with a Drain, only the part that has ended goes. When Term is not the entry's term: ErrGuardFailed.
// It also ends one standing drain that is due.
type OverrideExpire struct {
	Term uint64
	Now  int64
}

// MaxExpired is how many overrides one OverrideExpire removes.
const MaxExpired = 512

// CommandKind is KindOverrideSet.
func (OverrideSet) CommandKind() Kind { return KindOverrideSet }

// CommandKind is KindOverrideClear.
func (OverrideClear) CommandKind() Kind { return KindOverrideClear }

// CommandKind is KindOverrideExpire.
func (OverrideExpire) CommandKind() Kind { return KindOverrideExpire }
