package config

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// MaxReason bounds the reason of a version, in bytes.
const MaxReason = 1024

// CauseKind is how a content came about; 0 is a plain publish. The numbers are stored.
type CauseKind uint8

// The kinds.
const (
	RolledBack CauseKind = iota + 1
	Promoted
	Restored
	Cloned
)

// Cause says where the content of a version came from.
type Cause struct {
	Kind CauseKind
	// From is the revision that had the content, and Gray the name of its gray content, if any.
	From uint64
	Gray string
}

// Extended reports whether the write uses what command.LevelHistory has added.
func (w Write) Extended() bool {
	return w.Reason != "" || len(w.Bounds) > 0 ||
		slices.ContainsFunc(w.Ops, func(op Op) bool { return op.Cause != Cause{} || op.Action == Trim || op.Through != 0 })
}

// Level is the feature level that the write needs.
func (w Write) Level() uint32 {
	if w.hasAsOf() {
		return command.LevelDraftDecisions
	}
	if w.Draft != 0 {
		return command.LevelDrafts
	}
	if slices.ContainsFunc(w.Ops, func(op Op) bool { return op.Action == Trim || op.Through != 0 }) {
		return command.LevelHistory
	}
	return command.LevelConfigs
}

func (w Write) hasAsOf() bool {
	return slices.ContainsFunc(w.Ops, func(op Op) bool { return op.AsOf != nil })
}

// WithoutAsOf is a copy of some operations without that condition.
func WithoutAsOf(ops []Op) []Op {
	ops = slices.Clone(ops)
	for i := range ops {
		ops[i].AsOf = nil
	}
	return ops
}

// AtLevel is the write with as much of its reason, causes and bounds as a feature level stores. It keeps Draft,
// without which an approval would be a plain publish. Where Apply cannot check AsOf, the proposer's check of a confirmed
// state has to do.
func (w Write) AtLevel(level uint32) command.Command {
	if level < command.LevelDraftDecisions && w.hasAsOf() {
		w.Ops = WithoutAsOf(w.Ops)
	}
	if level >= command.LevelHistory {
		w.Reason = CutReason(w.Reason)
	} else if w.Extended() {
		w = Write{Author: w.Author, Ops: slices.Clone(w.Ops), Draft: w.Draft}
		for i := range w.Ops {
			w.Ops[i].Cause = Cause{}
		}
	}
	return w
}

// CutReason shortens a reason instead of refusing it, since the change matters more.
func CutReason(reason string) string {
	reason = strings.ToValidUTF8(reason, "\uFFFD")
	return strings.ToValidUTF8(reason[:min(len(reason), MaxReason)], "")
}
