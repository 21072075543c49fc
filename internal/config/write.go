package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Write is the command that changes configurations. Its operations take effect in order, all or none.
type Write struct {
	// Author goes into the history. With accounts its User is the one that was authenticated.
	Author registry.Origin
	Ops    []Op
	// Reason goes into the history, cut to MaxReason.
	Reason string
	// Bounds are the leader's to set.
	Bounds []Bound
	// Draft, unless 0, is the id of the draft that the write publishes. The write removes it, and is refused if it is gone.
	Draft uint64
}

// CommandKind is command.KindConfigWrite.
func (Write) CommandKind() command.Kind { return command.KindConfigWrite }

// Action is what an Op does. The numbers are stored in the log.
type Action uint8

// The actions.
const (
	// Put stores a content. It adds to the history even if nothing differs.
	Put Action = iota + 1
	// Delete removes one gray content, or the formal one with all gray ones. What is absent is no error.
	Delete
	// Purge removes everything under a key, its history too.
	Purge
	// Trim removes the spare repeats and returns of a key, and its other spare versions up to Op.Through.
	Trim
)

// Op is one operation on one key.
type Op struct {
	Action Action
	Key    Key
	// Gray selects a gray content. Only Put needs its Rule.
	Gray Gray
	// Value is for Put. The attributes in Keep stay as they are if the content exists.
	Value
	Keep Fields
	// IfMD5, unless empty, must be the checksum of the selected content if that exists. This is Nacos'
	// compare-and-swap, which creates an absent content whatever the checksum.
	IfMD5 string
	// IfRevision, unless nil, must be the revision of the selected content; 0 says that it is absent.
	IfRevision *uint64
	// AsOf, unless nil, is a revision after which no content of the key may have changed, apart from the write's own changes.
	AsOf *uint64
	// Cause goes into the history of a Put.
	Cause Cause
	// Through is a revision, for Trim.
	Through uint64
}

// Size is the number of bytes that an operation carries.
func (op *Op) Size() int {
	return len(op.Key.Namespace) + len(op.Key.Group) + len(op.Key.DataID) + len(op.Gray.Name) + len(op.Gray.Rule) +
		op.Value.size() + len(op.IfMD5) + len(op.Cause.Gray)
}

// SizeOver is the Size of the version that a Put makes over a present one, which may be nil.
func (op *Op) SizeOver(present *Version) int {
	return (&Version{Gray: op.Gray, Value: Value{op.Content, op.EncryptedDataKey, op.over(present, op.Keep)}}).Size()
}

// Size is the number of bytes that all operations carry.
func (w Write) Size() (bytes int) {
	for i := range w.Ops {
		bytes += w.Ops[i].Size()
	}
	return bytes
}

// stamp is what all versions of one write share. revision is the last that was given out.
type stamp struct {
	author   registry.Origin
	now      int64
	revision uint64
	reason   string
	level    uint32
}

// after is c after an operation.
func (c *Config) after(op *Op, s *stamp) (*Config, error) {
	before := c.Content(op.Gray.Name)
	if err := op.check(before); err != nil {
		return nil, err
	}
	switch {
	case op.Action == Purge:
		return nil, nil
	case op.Action == Trim:
		return c.trimmed(op.Through), nil
	case op.Action == Delete:
		return c.without(op.Gray.Name, s), nil
	case before == nil && op.Gray.Name != "" && c != nil && len(c.Grays) >= MaxGrays:
		return nil, &Violation{Field: "grays", Value: op.Gray.Name, Problem: TooMany, Limit: MaxGrays}
	}
	return c.with(op.Key, before, s, &Version{
		Gray:  Gray{strings.Clone(op.Gray.Name), strings.Clone(op.Gray.Rule)},
		Value: Value{op.Content, strings.Clone(op.EncryptedDataKey), op.over(before, op.Keep)},
		MD5:   MD5(op.Content),
		Cause: Cause{op.Cause.Kind, op.Cause.From, strings.Clone(op.Cause.Gray)},
	}), nil
}

// check returns a registry.ErrGuardFailed unless the conditions hold for the selected content.
func (op *Op) check(present *Version) error {
	var revision uint64
	if present != nil {
		revision = present.Revision
	}
	switch {
	case op.IfMD5 != "" && present != nil && present.MD5 != op.IfMD5:
		return registry.ErrGuardFailed.Because(fmt.Sprintf("configuration %s has another md5", op.Key))
	case op.IfRevision != nil && *op.IfRevision != revision:
		return registry.ErrGuardFailed.Because(fmt.Sprintf("configuration %s is at revision %d, not %d", op.Key, revision, *op.IfRevision))
	}
	return nil
}

// CheckAsOf returns a registry.ErrGuardFailed unless AsOf holds for what the key has before the write.
func (op *Op) CheckAsOf(c *Config) error {
	if op.AsOf == nil || c.LastChange() <= *op.AsOf {
		return nil
	}
	return registry.ErrGuardFailed.Because(fmt.Sprintf("the formal content or a gray one of %s has changed since revision %d", op.Key, *op.AsOf))
}

// without is c after a Delete.
func (c *Config) without(grayName string, s *stamp) *Config {
	doomed := []*Version{c.Content(grayName)}
	if grayName == "" && c != nil {
		doomed = slices.Concat(c.Grays, doomed)
	}
	for _, v := range doomed {
		if v != nil {
			c = c.with(c.Key, v, s, &Version{Gray: v.Gray})
		}
	}
	return c
}

// with completes v as the successor of before, and is c with v.
func (c *Config) with(k Key, before *Version, s *stamp, v *Version) *Config {
	s.revision++
	v.Revision, v.Time, v.Author, v.Reason = s.revision, s.now, s.author, s.reason
	v.ID, v.Created = v.Revision, v.Time
	if before != nil {
		v.Replaces, v.ID, v.Created = before.Revision, before.ID, before.Created
	}
	if s.level >= command.LevelRepeats && v.repeats(before) {
		v.UnchangedSince = c.LastChange()
	}
	if c == nil {
		v.Number = 1
		v.Share(nil)
		return Assemble(k.Clone(), []*Version{v})
	}
	v.Number = c.newest().Number + 1
	v.Share(c.Versions)
	return Assemble(c.Key, slices.Concat(c.Versions, []*Version{v})).bounded(s.level)
}
