package nativeconfigs

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
)

// Filter selects among the configurations that the caller may read.
type Filter struct {
	Group   string `query:"group"`
	Search  string `query:"search" maxLength:"1024" doc:"Part of the dataId, the group or the application's name, in any case."`
	Content string `query:"content" maxLength:"1024" doc:"Part of the formal content or of a gray one, in this case."`
}

// selected lists what the filter selects in a namespace, or in all, in the order of keys.
func (f Filter) selected(state configservice.View, namespace string, deleted bool) (found []*config.Config) {
	search := strings.ToLower(f.Search)
	named := func(name string) bool { return strings.Contains(strings.ToLower(name), search) }
	var work bulk.Work
	defer work.Pause()
	holds := func(v *config.Version) bool {
		if v == nil {
			return false
		}
		work.Did(len(v.Content))
		return strings.Contains(v.Content, f.Content)
	}
	for stored := range state.Stored(namespace) {
		k := stored.Key
		switch {
		case stored.Live() == deleted, f.Group != "" && f.Group != k.Group:
		case search != "" && !named(k.DataID) && !named(k.Group) && (stored.Formal == nil || !named(stored.Formal.AppName)):
		case f.Content == "" || holds(stored.Formal) || slices.ContainsFunc(stored.Grays, holds):
			found = append(found, stored)
		}
	}
	return found
}
