// Package draft has the rules for changes of configurations that wait for an approval: what a draft may hold,
// when it is stale, and who may do what with it. It is pure. All in this file, in decision.go and in restore.go is a rule of Apply, limits and
// weights included.
package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The limits. Bytes are counted by Weight.
const (
	MaxBytes                    = 1 << 20
	MaxOfAuthor, MaxAuthorBytes = 20, 4 << 20
	MaxInAll, MaxBytesInAll     = 500, 32 << 20

	maxOwner = 600
)

// What a draft with its author and reason, and an operation beside its texts, weigh in bytes. Both exceed what they
// take of a command, so a draft within MaxBytes can always be encoded.
const draftBytes, opBytes = 2560, 400

// Change is the command that stores a draft, or discards one.
type Change struct {
	// Draft is stored unless Discard is set. Apply gives it its ID and Time. With Discard it has only an Author and a
	// Reason, those of the discarding.
	Draft config.Draft
	// Discard is the id of a draft. If that is gone, the command is refused with ErrGone.
	Discard uint64
	// Replaces, unless 0, is the id of a draft that goes as Draft is stored. If that is gone, the command is refused
	// with ErrGone, unless it is a repeat.
	Replaces uint64
}

// CommandKind is command.KindConfigDraft.
func (Change) CommandKind() command.Kind { return command.KindConfigDraft }

// Extended reports whether the change replaces a draft.
func (c Change) Extended() bool { return c.Replaces != 0 }

// Level is command.LevelDiscards for a discarding that says who asks for it or why, and
// command.LevelDraftDecisions for a replacement.
func (c Change) Level() uint32 {
	if c.Replaces != 0 {
		return command.LevelDraftDecisions
	}
	explained := c.Draft.Author != registry.Origin{} || c.Draft.Reason != ""
	if c.Discard != 0 && explained {
		return command.LevelDiscards
	}
	return command.LevelDrafts
}

// AtLevel leaves only the id of a discarding below its Level.
func (c Change) AtLevel(level uint32) command.Command {
	if c.Discard != 0 && level < command.LevelDiscards {
		return Change{Discard: c.Discard}
	}
	return c
}

// ErrGone refuses the approval or the discarding of a draft that another command has removed first.
var ErrGone = registry.ErrGuardFailed.Because("the draft has been approved or discarded")

// Weight estimates the memory of drafts, in bytes.
func Weight(drafts ...*config.Draft) (bytes int64) {
	for _, d := range drafts {
		bytes += int64(draftBytes + opBytes*len(d.Ops) + config.Write{Ops: d.Ops}.Size())
	}
	return bytes
}

// Validate checks all that does not depend on the state. The error is a registry.ErrInvalid.
func Validate(d *config.Draft) error {
	if bytes := Weight(d); bytes > MaxBytes {
		return registry.ErrInvalid.Because(fmt.Sprintf(
			"the draft has %d bytes, more than the limit of %d (1 MiB), so nothing was stored: split it, or ask somebody who may publish", bytes, MaxBytes))
	}
	if err := (config.Write{Ops: d.Ops}).Validate(); err != nil {
		return err
	}
	if len(d.Owner) > maxOwner || len(d.Reason) > config.MaxReason || d.Author != d.Author.Clean() {
		return registry.ErrInvalid.Because("the author or the reason of the draft is malformed")
	}
	for i := range d.Ops {
		switch op := &d.Ops[i]; {
		case op.Key.Namespace != d.Namespace():
			return registry.ErrInvalid.Because(fmt.Sprintf(
				"a draft changes one namespace, but this one has %s and %s: make a draft for each", d.Namespace(), op.Key.Namespace))
		case op.Action != config.Put && op.Action != config.Delete, op.IfRevision == nil, op.AsOf != nil:
			return registry.ErrInvalid.Because("a draft holds only publishes and deletions, each bound to a revision")
		}
	}
	return nil
}

// Stale says why the change of one key no longer applies to what that key holds, with a registry.ErrGuardFailed. Every
// content of the key counts: a gray text that was drafted before the formal one got a new password would bring the old one back.
func Stale(d *config.Draft, change []config.Op, view *config.View) error {
	key := change[0].Key
	c := view.Get(key)
	if c.LastChange() > d.AsOf {
		return changedBy(key, c.Version(c.LastChange()))
	}
	for _, op := range d.Repinned(change, view) {
		if op.Outdated() {
			return changedBy(key, nil)
		}
		if op.Refusal(c) != nil { // the history has lost the version that deleted it
			return registry.ErrGuardFailed.Because("configuration " + key.String() + " has been deleted since the draft was made")
		}
	}
	return nil
}

// changedBy takes nil for a version that the history has lost.
func changedBy(key config.Key, v *config.Version) error {
	what := "configuration " + key.String()
	if v == nil {
		return registry.ErrGuardFailed.Because(what + " has changed since the draft was made")
	}
	if v.Gray.Name != "" {
		what = "the gray content " + v.Gray.Name + " of " + key.String()
	}
	if v.Deleted() {
		return registry.ErrGuardFailed.Because(what + " has been deleted since the draft was made")
	}
	return registry.ErrGuardFailed.Because(fmt.Sprintf("%s has changed since the draft was made: %s published revision %d", what, nameOf(v.Author), v.Revision))
}

// Changes groups the operations of a draft by key. Only a promotion has two.
func Changes(d *config.Draft) (changes [][]config.Op) {
	for ops := d.Ops; len(ops) > 0; {
		n := 1
		for n < len(ops) && ops[n].Key == ops[0].Key {
			n++
		}
		changes = append(changes, ops[:n:n])
		ops = ops[n:]
	}
	return changes
}

func nameOf(o registry.Origin) string { return cmp.Or(o.User, o.Addr, "someone") }

// AuthorOf is the author's name, or without accounts the address.
func AuthorOf(d *config.Draft) string { return nameOf(d.Author) }

// sameAuthor goes by the address where there are no accounts.
func sameAuthor(a, b *config.Draft) bool {
	return a.Owner == b.Owner && (a.Owner != "" || a.Author.Addr == b.Author.Addr)
}

// Find is the stored draft that repeats d, or nil. A request whose response was lost can thus be sent again.
func Find(all config.Drafts, d *config.Draft) *config.Draft {
	for _, stored := range all {
		if sameButForOps(stored, d) && slices.EqualFunc(stored.Ops, d.Ops, sameOp) {
			return stored
		}
	}
	return nil
}

// FindIn is Find for a draft that was planned on a view, where repeats may have come since the stored one.
func FindIn(view *config.View, d *config.Draft) *config.Draft {
	for _, stored := range view.Drafts {
		if sameButForOps(stored, d) && slices.EqualFunc(stored.Repinned(stored.Ops, view), d.Ops, sameOp) {
			return stored
		}
	}
	return nil
}

func sameButForOps(a, b *config.Draft) bool {
	return sameAuthor(a, b) && a.Reason == b.Reason && a.AsOf == b.AsOf
}

// sameOp compares the operations of valid drafts.
func sameOp(a, b config.Op) bool {
	sameRevision := *a.IfRevision == *b.IfRevision
	b.IfRevision = a.IfRevision
	return sameRevision && a == b
}

// Others are the drafts that stay beside that of a change.
func (c Change) Others(all config.Drafts) config.Drafts {
	return all.Without(func(d *config.Draft) bool { return d.ID == c.Replaces })
}

// Room refuses a draft beyond the limits of its author or of the cluster, with a registry.ErrTooManyInstances.
func Room(all config.Drafts, d *config.Draft) error {
	own := all.Without(func(other *config.Draft) bool { return !sameAuthor(other, d) })
	if err := fits(own, d, "the author", MaxOfAuthor, MaxAuthorBytes); err != nil {
		return err
	}
	return fits(all, d, "the cluster", MaxInAll, MaxBytesInAll)
}

func fits(held config.Drafts, d *config.Draft, holder string, count int, bytes int64) error {
	const advice = "Nothing was stored: have some approved, or discard them"
	if len(held) >= count {
		return registry.ErrTooManyInstances.Because(fmt.Sprintf("%s has %d drafts already, the limit. %s", holder, len(held), advice))
	}
	if sum := Weight(held...) + Weight(d); sum > bytes {
		return registry.ErrTooManyInstances.Because(fmt.Sprintf(
			"the drafts of %s would have %d bytes, more than the limit of %d (%d MiB). %s", holder, sum, bytes, bytes>>20, advice))
	}
	return nil
}

// Clone copies a valid draft, so that it shares no memory with the log entry or snapshot that it came from.
func Clone(d config.Draft) *config.Draft {
	d.Ops = slices.Clone(d.Ops)
	texts := []*string{&d.Owner, &d.Reason, &d.Author.User, &d.Author.Addr, &d.Author.Agent}
	for i := range d.Ops {
		op := &d.Ops[i]
		attributes := op.Each()
		texts = append(texts, attributes[:]...)
		texts = append(texts, &op.Key.Namespace, &op.Key.Group, &op.Key.DataID, &op.Gray.Name, &op.Gray.Rule,
			&op.Content, &op.EncryptedDataKey, &op.IfMD5, &op.Cause.Gray)
	}
	for _, text := range texts {
		*text = strings.Clone(*text)
	}
	return &d
}
