package config

import (
	"cmp"
	"slices"
	"strings"
)

// Change is one entry of a history.
type Change struct {
	// Before is nil for a creation. After is the version that the write made, also for a deletion.
	Before, After *Version
}

// History lists the changes of a key, the newest first. The oldest version is only the Before of the next,
// unless it is a creation.
func (c *Config) History() (changes []Change) {
	if c == nil {
		return nil
	}
	for _, v := range slices.Backward(c.Versions) {
		if before := c.Before(v); before != nil || v.Replaces == 0 {
			changes = append(changes, Change{before, v})
		}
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

// LastChange is the revision of the last write that changed any content of the key, 0 if it holds nothing. That
// version may be gone. A repeat from below command.LevelRepeats counts as a change.
func (c *Config) LastChange() uint64 {
	if c == nil {
		return 0
	}
	return cmp.Or(c.newest().UnchangedSince, c.newest().Revision)
}

func (v *Version) repeats(before *Version) bool {
	return before != nil && !v.Deleted() && v.sameText(before) && v.Gray == before.Gray && v.Value == before.Value
}

func (v *Version) sameText(o *Version) bool { return v.MD5 == o.MD5 && v.Content == o.Content }

func (c *Config) find(revision uint64) (int, bool) {
	return slices.BinarySearchFunc(c.Versions, revision, func(v *Version, r uint64) int { return cmp.Compare(v.Revision, r) })
}

// Share makes v use the memory of an equal content among some versions, or else its own copy. v.MD5 is set.
func (v *Version) Share(versions []*Version) {
	if i := slices.IndexFunc(versions, v.sameText); i >= 0 {
		v.Content = versions[i].Content
	} else {
		v.Content = strings.Clone(v.Content)
	}
}
