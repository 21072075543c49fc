package nativeconfigs

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// Filter selects among the configurations that the caller may read.
type Filter struct {
	Group   string `query:"group"`
	Search  string `query:"search" maxLength:"1024" doc:"Part of the dataId, the group, the application's name or a tag, in any case. With *, which stands for any text, the whole of one."`
	Content string `query:"content" maxLength:"1024" doc:"Part of the formal content or of a gray one, in any case. * stands for any text."`
}

// selected lists what the filter selects in a namespace, or in all, in the order of keys.
func (f Filter) selected(state configservice.View, namespace string, deleted bool) (found []*config.Config) {
	search, content := newNamePattern(f.Search), wildcard.NewFinder(f.Content)
	var work bulk.Work
	defer work.Pause()
	holds := func(v *config.Version) bool {
		if v == nil {
			return false
		}
		work.Did(len(v.Content))
		return content.In(v.Content)
	}
	for stored := range state.Stored(namespace) {
		switch {
		case stored.Live() == deleted, f.Group != "" && f.Group != stored.Key.Group:
		case f.Search != "" && !search.finds(stored):
		case f.Content == "" || holds(stored.Formal) || slices.ContainsFunc(stored.Grays, holds):
			found = append(found, stored)
		}
	}
	return found
}

// namePattern is a folded pattern for whole names.
type namePattern string

func newNamePattern(search string) namePattern {
	if !strings.Contains(search, "*") {
		search = "*" + search + "*"
	}
	return namePattern(wildcard.Fold(search))
}

func (p namePattern) matches(name string) bool { return wildcard.Match(string(p), wildcard.Fold(name)) }

func (p namePattern) finds(c *config.Config) bool {
	return p.matches(c.Key.DataID) || p.matches(c.Key.Group) || p.labels(c.Formal) || slices.ContainsFunc(c.Grays, p.labels)
}

// labels reports whether the pattern matches the application's name or a tag of a version, which may be nil.
func (p namePattern) labels(v *config.Version) bool {
	if v == nil {
		return false
	}
	for tag := range strings.SplitSeq(v.Tags, ",") {
		if p.matches(strings.TrimSpace(tag)) {
			return true
		}
	}
	return p.matches(v.AppName)
}
