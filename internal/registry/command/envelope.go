package command

import (
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Envelope is a command with a note for the timeline, a condition, or both. It holds only kinds
// that are Recorded or HasTag, so envelopes do not nest.
// As fields of the commands themselves, note and condition would need a second version of each.
type Envelope struct {
	Command Command
	Note    Note
	// IfRevision, unless nil, is the condition that the function IfRevision describes.
	IfRevision *uint64
}

// CommandKind is KindEnvelope.
func (Envelope) CommandKind() Kind { return KindEnvelope }

// Note is what the timeline records about a command beyond its effect. It decides nothing, and is
// left out below LevelOperations.
type Note struct {
	Origin registry.Origin
	// SilentMs has, for each item of a HealthBatch or EvictBatch, the age of the last beat.
	SilentMs []uint32
	// Reason is why somebody makes the change. It is left out below LevelReasons.
	Reason string
}

// Level is the feature level that the note's fields need beyond that of an Envelope, or 0.
func (n Note) Level() uint32 {
	if n.Reason != "" {
		return LevelReasons
	}
	return 0
}

// Recorded tells whether the timeline takes a Note from commands of a kind: those about instances,
// services and overrides. Sessions carry their own origin.
func (k Kind) Recorded() bool {
	return k >= KindRegister && k <= KindClusterUpdate || k == KindOverrideSet || k == KindOverrideClear || k == KindServiceMinimum ||
		k == KindStandingDrain || k == KindFallback || k == KindHostDrain
}

// MinTag is the lowest tag of anything that exists. No revision reaches it.
const MinTag = 1 << 52

// HasTag tells whether the target of a kind has a tag, which package tag computes from its settings.
func (k Kind) HasTag() bool {
	switch k {
	case KindServiceMinimum, KindNamespaceCreate, KindNamespaceUpdate, KindNamespaceDelete, KindQuotaSet, KindSwitchSet,
		KindFallback, KindStandingDrain, KindUserUpdate, KindUserDelete, KindTokenRevoke:
		return true
	}
	return k.changesService()
}

func (k Kind) changesService() bool { return k >= KindServiceCreate && k <= KindClusterUpdate }

// ComparesTag tells whether the condition is a tag. A service has both a tag and a revision.
func (e Envelope) ComparesTag() bool {
	if e.IfRevision == nil || e.Command == nil {
		return false
	}
	if e.Command.CommandKind().changesService() {
		return *e.IfRevision >= MinTag
	}
	return e.Command.CommandKind().HasTag()
}

// IfRevision makes c conditional: Apply refuses it with ErrGuardFailed unless its target has that
// revision, where 0 means that the target does not exist. The target is the instance of a Register,
// Update, Patch or Deregister; the service of a ServiceCreate, ServiceUpdate, ServiceDelete,
// ClusterUpdate or MetadataBatch; the override of an OverrideSet or OverrideClear. From
// LevelTags on, the number is a tag where Envelope.ComparesTag says so. Any other command is ErrInvalid.
func IfRevision(c Command, revision uint64) Command {
	e := Open(c)
	e.IfRevision = &revision
	return e
}

// Open is c itself when it is an Envelope, else an envelope with nothing but c.
func Open(c Command) Envelope {
	if e, is := c.(Envelope); is {
		return e
	}
	return Envelope{Command: c}
}

// Holding is e with another command. Without a note or a condition, it is that command alone.
func (e Envelope) Holding(c Command) Command {
	if e.IfRevision == nil && e.Note.Origin == (registry.Origin{}) {
		return c
	}
	e.Command = c
	return e
}

// Annotate puts c into an envelope with a note. It returns c as it is when the note is nil, the
// kind takes none, or the cluster's feature level does not allow envelopes yet.
func Annotate(c Command, note *Note, level uint32) Command {
	e := Open(c)
	if note == nil || level < LevelOperations || e.Command == nil || !e.Command.CommandKind().Recorded() {
		return c
	}
	e.Note = Note{Origin: note.Origin.Clean(), SilentMs: note.SilentMs}
	if level >= LevelReasons {
		e.Note.Reason = registry.CleanReason(note.Reason)
	}
	return e
}
