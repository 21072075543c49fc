package nativeconfigs

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/httpapi/internal/jsonsize"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type changeListInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	Group     string `query:"group"`
	Since     string `query:"since" example:"24h" doc:"From this time on: RFC 3339, or a duration before now."`
	Until     string `query:"until" doc:"Before this time, in the same forms."`
	Author    string `query:"author" maxLength:"256" doc:"A user's name or a client's address."`
	Repeats   bool   `query:"repeats" doc:"Also list the publishes that changed nothing."`
	rest.Paging
}

// storedVersion is a version with its key.
type storedVersion struct {
	of *config.Config
	*config.Version
}

// newestVersions keeps the highest revisions of all that it is given, in memory for twice their number.
type newestVersions struct {
	limit int
	found []storedVersion
	// floor is a revision that enough others lie above.
	floor uint64
}

func (n *newestVersions) add(v storedVersion) {
	if n.found = append(n.found, v); len(n.found) == 2*n.limit {
		n.floor = n.sorted()[n.limit-1].Revision
	}
}

func (n *newestVersions) sorted() []storedVersion {
	slices.SortFunc(n.found, func(a, b storedVersion) int { return cmp.Compare(b.Revision, a.Revision) })
	n.found = n.found[:min(len(n.found), n.limit)]
	return n.found
}

// versionScanBytes is the work of looking at one version, as bytes read.
const versionScanBytes = 64

// changeList lists the stored versions of all keys that the caller may read, the newest first.
func (handlers) changeList(c *call, in *changeListInput) (page apiv1.Feed[apiv1.ConfigChangeEntry], _ error) {
	since, sinceErr := rest.Moment("since", in.Since, time.Now())
	until, untilErr := rest.Moment("until", in.Until, time.Now())
	before, cursorErr := in.Before()
	if err := cmp.Or(sinceErr, untilErr, cursorErr); err != nil {
		return page, err
	}
	state, err := c.configs.Local(c)
	if err != nil {
		return page, err
	}
	newest := newestVersions{limit: in.Limit + 1}
	var work bulk.Work
	for stored := range state.Stored(in.Namespace) {
		work.Did(len(stored.Versions) * versionScanBytes)
		for _, v := range slices.Backward(stored.Versions) {
			switch {
			case v.Revision <= newest.floor, before != 0 && v.Revision >= before, in.Group != "" && in.Group != stored.Key.Group:
			case v.Time < since, in.Until != "" && v.Time >= until:
			case in.Author != "" && in.Author != v.Author.User && in.Author != v.Author.Addr:
			case in.Repeats || !stored.Repeats(v):
				newest.add(storedVersion{stored, v})
			}
		}
	}
	work.Pause()
	return changePage(c, in.Paging, newest.sorted())
}

// changePage ends a page of large entries before its limit.
func changePage(c *call, p rest.Paging, versions []storedVersion) (page apiv1.Feed[apiv1.ConfigChangeEntry], _ error) {
	var entries []apiv1.ConfigChangeEntry
	bytes := 0
	for i, v := range versions {
		entries = append(entries, apiv1.ConfigChangeEntry{ConfigKey: apiv1.ConfigKey(v.of.Key), ConfigVersion: historyEntry(v.of, v.Version)})
		if bytes > c.Request.MaxJSON() {
			p.Limit = i
			break
		}
		size := jsonsize.Of(&entries[i])
		if err := c.Request.Reserve(2 * size); err != nil {
			return page, err
		}
		bytes += size
	}
	return rest.Feed(p, entries, func(e apiv1.ConfigChangeEntry) uint64 { return e.Revision }), nil
}
