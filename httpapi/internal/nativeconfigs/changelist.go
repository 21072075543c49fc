package nativeconfigs

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/httpapi/internal/jsonsize"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/history"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type changeListInput struct {
	Namespace string `query:"namespace" doc:"All namespaces by default."`
	Group     string `query:"group"`
	Since     string `query:"since" example:"24h" doc:"From this time on: RFC 3339, or a duration before now."`
	Until     string `query:"until" doc:"Before this time, in the same forms."`
	Author    string `query:"author" maxLength:"256" doc:"A user's name or a client's address."`
	Repeats   bool   `query:"repeats" doc:"Also list the publishes that changed nothing."`
	Fold      bool   `query:"fold" doc:"List a write of several configurations as one entry. A page may then be short."`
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

// foldedVersions is how many more versions a folded page looks at. It exceeds one write.
const foldedVersions = 2 * config.MaxOps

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
	if in.Fold {
		newest.limit += foldedVersions
	}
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
	if in.Fold {
		return foldedPage(c, in.Paging, newest.sorted(), newest.limit)
	}
	return changePage(c, in.Paging, slices.Collect(slices.Chunk(newest.sorted(), 1)))
}

// foldedPage has an entry for each write. If there are as many versions as were asked for, older ones may exist.
func foldedPage(c *call, p rest.Paging, versions []storedVersion, asked int) (apiv1.Feed[apiv1.ConfigChangeEntry], error) {
	rows := history.ByWrite(versions, func(v storedVersion) history.Written {
		return history.Written{Key: v.of.Key, Version: v.Version}
	})
	if len(versions) == asked {
		// The last write may be incomplete, so it begins the next page. If it is the only one, its last version does.
		if len(rows) == 1 {
			rows = slices.Collect(slices.Chunk(versions, asked-1))
		}
		p.Limit = min(p.Limit, len(rows)-1)
	}
	return changePage(c, p, rows[:min(len(rows), p.Limit+1)])
}

// changePage has an entry for each row. It ends a page of large entries before its limit.
func changePage(c *call, p rest.Paging, rows [][]storedVersion) (page apiv1.Feed[apiv1.ConfigChangeEntry], _ error) {
	var entries []apiv1.ConfigChangeEntry
	bytes := 0
	for i, row := range rows {
		v := row[len(row)-1]
		entries = append(entries, apiv1.ConfigChangeEntry{ConfigKey: apiv1.ConfigKey(v.of.Key), ConfigVersion: historyEntry(v.of, v.Version)})
		if len(row) > 1 {
			entries[i].Folded = len(row)
		}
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
