package config

import (
	"iter"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// Query selects formal contents in one namespace. Fields that are empty select everything.
type Query struct {
	Namespace              string
	Group, DataID, AppName string
	// Wildcards makes `*` in Group and DataID stand for any text.
	Wildcards bool
	// Content is a pattern for the whole content, in which `*` stands for any text.
	Content string
	// Tags and Types select what has any of them.
	Tags, Types []string
	// Allowed, unless nil, leaves out what the caller may not read. It is asked before the content is
	// looked at.
	Allowed func(Key) bool
}

// Search yields what a query selects, in the order of keys, so pages are the same on every node.
func (v *View) Search(q Query) iter.Seq[*Config] {
	return func(yield func(*Config) bool) {
		for c := range v.In(q.Namespace) {
			if q.selects(c) && !yield(c) {
				return
			}
		}
	}
}

func (q *Query) selects(c *Config) bool {
	name := func(pattern, name string) bool {
		return pattern == "" || pattern == name || q.Wildcards && wildcard.Match(pattern, name)
	}
	return name(q.Group, c.Key.Group) && name(q.DataID, c.Key.DataID) &&
		(q.AppName == "" || q.AppName == c.Formal.AppName) &&
		(len(q.Types) == 0 || slices.Contains(q.Types, c.Formal.Type)) &&
		(len(q.Tags) == 0 || hasAnyTag(c.Formal.Tags, q.Tags)) &&
		(q.Allowed == nil || q.Allowed(c.Key)) &&
		(q.Content == "" || wildcard.Match(q.Content, c.Formal.Content))
}

func hasAnyTag(tags string, wanted []string) bool {
	for tag := range strings.SplitSeq(tags, ",") {
		if tag != "" && slices.Contains(wanted, tag) {
			return true
		}
	}
	return false
}
