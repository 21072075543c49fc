package config

import (
	"cmp"
	"slices"
)

// The bounds of one key's history. Its newest change is kept whatever its size.
const (
	MaxHistory = 100
	// MaxHistoryBytes bounds the contents that were replaced or deleted.
	MaxHistoryBytes = 8 << 20
)

// Change is one entry of a history.
type Change struct {
	// Before is nil for a creation. After is the version that the write made, also for a deletion.
	Before, After *Version
}

// History lists the changes of a key without a gap and within the bounds, the newest first.
func (c *Config) History() (changes []Change) {
	if c == nil {
		return nil
	}
	number, bytes := c.newest().Number, 0
	for _, v := range slices.Backward(c.Versions) {
		before := c.Version(v.Replaces)
		if before != nil {
			bytes += before.Size()
		}
		gap := v.Number != number || before == nil && v.Replaces != 0
		if gap || len(changes) == MaxHistory || len(changes) > 0 && bytes > MaxHistoryBytes {
			break
		}
		changes, number = append(changes, Change{before, v}), number-1
	}
	return changes
}

// Version is the stored version of a revision, nil if there is none.
func (c *Config) Version(revision uint64) *Version {
	if c == nil {
		return nil
	}
	i, found := c.find(revision)
	if !found {
		return nil
	}
	return c.Versions[i]
}

// Previous is the newest stored version of a content, for "" the formal one, whose text differs from
// the present one; after a deletion it is the one that was deleted. It is nil if there is none.
func (c *Config) Previous(grayName string) *Version {
	if c == nil {
		return nil
	}
	present := c.Content(grayName)
	for _, v := range slices.Backward(c.Versions) {
		if v.Gray.Name == grayName && !v.Deleted() && (present == nil || !v.sameText(present)) {
			return v
		}
	}
	return nil
}

// Before is the version that v replaced or deleted, or if that is gone the last stored one before it.
// It is nil for a creation, and where the history begins.
func (c *Config) Before(v *Version) *Version {
	if v.Replaces == 0 {
		return nil
	}
	i, _ := c.find(v.Revision)
	for _, earlier := range slices.Backward(c.Versions[:i]) {
		switch {
		case earlier.Gray.Name != v.Gray.Name:
		case earlier.Deleted():
			return nil
		default:
			return earlier
		}
	}
	return nil
}

// Repeats reports whether a version changed nothing.
func (c *Config) Repeats(v *Version) bool { return v.repeats(c.Before(v)) }

func (v *Version) repeats(before *Version) bool {
	return before != nil && v.sameText(before) && v.Gray == before.Gray && v.Value == before.Value
}

func (v *Version) sameText(o *Version) bool { return v.MD5 == o.MD5 && v.Content == o.Content }

func (c *Config) find(revision uint64) (int, bool) {
	return slices.BinarySearchFunc(c.Versions, revision, func(v *Version, r uint64) int { return cmp.Compare(v.Revision, r) })
}

// trimmed drops the versions that are neither present contents nor part of the history.
func (c *Config) trimmed() *Config {
	if len(c.Versions) <= MaxHistory && c.Size() <= MaxHistoryBytes {
		return c
	}
	var (
		from   uint64   // the oldest change that stays
		needed []uint64 // what the changes that stay have replaced
	)
	for _, change := range c.History() {
		from, needed = change.After.Revision, append(needed, change.After.Replaces)
	}
	return Assemble(c.Key, slices.DeleteFunc(slices.Clone(c.Versions), func(v *Version) bool {
		return v.Revision < from && c.Content(v.Gray.Name) != v && !slices.Contains(needed, v.Revision)
	}))
}
