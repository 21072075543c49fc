package configplan

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

// maxCompared bounds the gray and formal contents whose lines are compared, in bytes.
const maxCompared = 256 << 10

// written is the version that brought the text of v: later ones only repeated it, or changed its rule or attributes.
func written(c *config.Config, v *config.Version) *config.Version {
	for _, older := range slices.Backward(c.Versions) {
		if older.Revision >= v.Revision || older.Gray.Name != v.Gray.Name {
			continue
		}
		if older.MD5 != v.MD5 {
			break
		}
		v = older
	}
	return v
}

// writtenSince is the earliest revision at which the text of a gray version can have been written.
func writtenSince(c *config.Config, v *config.Version) uint64 {
	first := written(c, v)
	switch kind, origin := first.Cause.Kind, first.Cause.From; {
	case (kind == config.RolledBack || kind == config.Restored) && origin < first.Revision: // the text is older than its revision
		if source := c.Version(origin); source != nil {
			return writtenSince(c, source)
		}
		return 0
	case first.Replaces != 0 && c.Before(first) == nil: // the history begins later
		return first.ID
	}
	return first.Revision
}

// laterChange is the formal version that promoting a gray content would undo, nil if there is none. It is one
// that came after the gray text, or one that removed a line which the gray text still has.
func laterChange(c *config.Config, gray *config.Version) *config.Version {
	if c.Formal == nil || c.Formal.MD5 == gray.MD5 {
		return nil
	}
	if before := formalAt(c, writtenSince(c, gray)); before != nil && before.MD5 == c.Formal.MD5 && !bringsBack(c, gray) {
		return nil
	}
	return written(c, c.Formal)
}

// formalAt is the formal version that was in force just before a revision, nil if none is stored.
func formalAt(c *config.Config, revision uint64) *config.Version {
	for _, v := range slices.Backward(c.Versions) {
		if v.Gray.Name == "" && v.Revision < revision {
			return v
		}
	}
	return nil
}

// bringsBack reports whether a gray text has a line that the formal content has lost during the gray release, such
// as an old password. An edit of the gray text in another place does not show that its author has seen that change.
func bringsBack(c *config.Config, gray *config.Version) bool {
	if max(len(gray.Content), len(c.Formal.Content)) > maxCompared {
		return false
	}
	own := linesOnlyIn(gray, c.Formal)
	first := formalAt(c, gray.ID)
	for _, v := range c.Versions {
		if v.Gray.Name != "" || v.Revision < gray.ID && v != first || v.MD5 == c.Formal.MD5 || len(v.Content) > maxCompared {
			continue
		}
		for line := range strings.Lines(v.Content) {
			if own[strings.TrimSpace(line)] {
				return true
			}
		}
	}
	return false
}

// missedChange is the formal version that changed the text during a gray release, if the gray text may lack a line
// of that change. It is nil if there is none.
func missedChange(c *config.Config, gray *config.Version) *config.Version {
	first := formalAt(c, gray.ID)
	if c.Formal == nil || first != nil && first.MD5 == c.Formal.MD5 || c.Formal.MD5 == gray.MD5 {
		return nil
	}
	if first != nil && max(len(gray.Content), len(c.Formal.Content)) <= maxCompared && len(linesOnlyIn(c.Formal, gray, first)) == 0 {
		return nil
	}
	return written(c, c.Formal)
}

// linesOnlyIn holds the lines of a version that the others lack, without the space around them.
func linesOnlyIn(v *config.Version, others ...*config.Version) map[string]bool {
	lines := map[string]bool{}
	for line := range strings.Lines(v.Content) {
		lines[strings.TrimSpace(line)] = true
	}
	delete(lines, "")
	for _, other := range others {
		for line := range strings.Lines(other.Content) {
			delete(lines, strings.TrimSpace(line))
		}
	}
	return lines
}
