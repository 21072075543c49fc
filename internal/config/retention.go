package config

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The bounds of one key's history. Equal versions have their own, so that they push out no other.
const (
	MaxHistory = 100
	// MaxRepeats bounds the versions that changed nothing.
	MaxRepeats = 10
	// MaxReturns bounds the versions whose text a later one has again.
	MaxReturns = 50
	// MaxHistoryBytes bounds the contents that were replaced or deleted, and apart from them the equal
	// ones, each of which a digest must read.
	MaxHistoryBytes = 8 << 20
)

// role says how long a version stays.
type role uint8

const (
	// served is a present content.
	served role = iota
	// kept is a previous content, the version that first had a present text, or a deletion that is in effect.
	kept
	spare
	// spareEqual is a repeat or a return. It goes first, since no text goes with it.
	spareEqual

	roles
)

// part is what a version is to its key.
type part struct {
	role role
	// earlier is the position of the stored version before it with its gray name, or -1.
	earlier int
	// repeats is set if it changed nothing, and returned as markReturns says.
	repeats, returned bool
}

// parts has one element for each version. Of deleted gray contents, whose names have no limit, only one
// that was the key's last change is kept.
func (c *Config) parts() []part {
	parts, last := make([]part, len(c.Versions)), make(map[string]int)
	for i, v := range c.Versions {
		parts[i] = part{role: spare, earlier: -1}
		if earlier, found := last[v.Gray.Name]; found {
			parts[i].earlier = earlier
			if v.Replaces != 0 && v.repeats(c.Versions[earlier]) {
				parts[i].role, parts[i].repeats = spareEqual, true
			}
		}
		last[v.Gray.Name] = i
	}
	for i, v := range c.Versions {
		if last[v.Gray.Name] == i && (!v.Deleted() || v.Gray.Name == "" || v == c.newest()) {
			c.keep(parts, i)
		}
	}
	c.markReturns(parts)
	return parts
}

// keep marks what must stay of one content, whose last version is at a position.
func (c *Config) keep(parts []part, at int) {
	last, i := c.Versions[at], at
	for !last.Deleted() && c.Versions[i].Replaces != 0 && parts[i].earlier >= 0 && c.Versions[parts[i].earlier].sameText(last) {
		i = parts[i].earlier
	}
	if parts[i].role = kept; !last.Deleted() {
		parts[at].role = served
	}
	for ; i >= 0; i = parts[i].earlier {
		if v := c.Versions[i]; !parts[i].repeats && !v.Deleted() && !v.sameText(last) {
			parts[i].role = kept
			return
		}
	}
}

// trimmed is c without its spare repeats and returns, and without the other spare versions up to a revision.
func (c *Config) trimmed(through uint64) *Config {
	if c.Weight().Spare == 0 {
		return c
	}
	var rest []*Version
	for i, p := range c.parts() {
		if v := c.Versions[i]; p.role < spare || p.role == spare && v.Revision > through {
			rest = append(rest, v)
		}
	}
	if len(rest) == len(c.Versions) {
		return c
	}
	return Assemble(c.Key, rest).trimmed(0) // a deletion may have lost what it deleted
}

// nextCut is the revision for the least trimming that frees anything.
func (c *Config) nextCut() uint64 {
	if c.hasSpareEquals {
		return 0
	}
	return c.Versions[slices.IndexFunc(c.parts(), func(p part) bool { return p.role == spare })].Revision
}

// bounded is c within the bounds of one key.
func (c *Config) bounded(level uint32) *Config {
	if level < command.LevelHistory {
		return c.lastChanges()
	}
	for i := c.surplus(); i >= 0; i = c.surplus() {
		c = Assemble(c.Key, slices.Concat(c.Versions[:i], c.Versions[i+1:]))
	}
	return c
}

// tally counts one class of versions, from the newest on.
type tally struct {
	count, bytes int
	// oldest is the position of the oldest spare one, or -1.
	oldest int
}

// surplus is the position of a version that must go for the bounds of one key, or -1.
func (c *Config) surplus() int {
	if len(c.Versions) <= MaxRepeats && c.Size() <= MaxHistoryBytes {
		return -1
	}
	parts := c.parts()
	repeats, returns, distinct := tally{oldest: -1}, tally{oldest: -1}, tally{oldest: -1}
	for i, v := range slices.Backward(c.Versions) {
		class := &distinct
		if parts[i].repeats {
			class = &repeats
		} else if parts[i].returned {
			class = &returns
		}
		if parts[i].role != served || class != &distinct {
			class.count, class.bytes = class.count+1, class.bytes+v.Size()
		}
		if parts[i].role >= spare {
			class.oldest = i
		}
	}
	large := repeats.bytes+returns.bytes > MaxHistoryBytes
	switch {
	case repeats.oldest >= 0 && (repeats.count > MaxRepeats || large):
		return repeats.oldest
	case returns.oldest >= 0 && (returns.count > MaxReturns || large):
		return returns.oldest
	case distinct.count > MaxHistory || distinct.bytes > MaxHistoryBytes:
		// What is older goes first, or a gray content could outlast its deletion.
		return slices.IndexFunc(parts, func(p part) bool { return p.role >= spare })
	}
	return -1
}

// markReturns marks the versions whose text a later one has, whatever their attributes, and the deletions
// of these. A gray version does not stand in for a formal one.
// Attributes do not count, so that changing them pushes out no other text.
func (c *Config) markReturns(parts []part) {
	if len(parts) == 1 && !c.Versions[0].Deleted() {
		return
	}
	later := make(map[string]*Version, len(parts))
	for i, v := range slices.Backward(c.Versions) {
		if v.Deleted() || parts[i].role == spareEqual {
			continue
		}
		if twin := later[v.MD5]; twin != nil && twin.sameText(v) && (twin.Gray.Name == "" || v.Gray.Name != "") {
			parts[i].returned = true
		} else {
			later[v.MD5] = v
		}
	}
	followed := make([]bool, len(parts))
	for _, p := range parts {
		if p.earlier >= 0 {
			followed[p.earlier] = true
		}
	}
	// alone: nothing of its gray name up to here stays longer than a return.
	alone := make([]bool, len(parts))
	for i, v := range c.Versions {
		p := &parts[i]
		first := p.earlier < 0 || alone[p.earlier]
		switch {
		case !v.Deleted():
		case first:
			p.returned = true
		case followed[i]: // or else what it deleted would be served again
			deleted := p.earlier
			for parts[deleted].repeats {
				deleted = parts[deleted].earlier
			}
			p.returned = parts[deleted].returned || c.Versions[p.earlier].Revision != v.Replaces
		}
		if p.returned && p.role == spare {
			p.role = spareEqual
		}
		alone[i] = first && p.role == spareEqual
	}
}

// lastChanges is the rule below command.LevelHistory. It keeps the present contents, and both sides of
// the newest changes up to a gap or a bound; the newest one whatever its size.
func (c *Config) lastChanges() *Config {
	if len(c.Versions) <= MaxHistory && c.Size() <= MaxHistoryBytes {
		return c
	}
	var (
		from   uint64   // the oldest change that stays
		needed []uint64 // what the changes that stay have replaced
	)
	number, bytes := c.newest().Number, 0
	for _, v := range slices.Backward(c.Versions) {
		before := c.Version(v.Replaces)
		if before != nil {
			bytes += before.Size()
		}
		gap := v.Number != number || before == nil && v.Replaces != 0
		if gap || len(needed) == MaxHistory || len(needed) > 0 && bytes > MaxHistoryBytes {
			break
		}
		from, needed, number = v.Revision, append(needed, v.Replaces), number-1
	}
	return Assemble(c.Key, slices.DeleteFunc(slices.Clone(c.Versions), func(v *Version) bool {
		return v.Revision < from && c.Content(v.Gray.Name) != v && !slices.Contains(needed, v.Revision)
	}))
}
