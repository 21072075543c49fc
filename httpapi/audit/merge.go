package audit

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// merge makes one page of the nodes' responses. It ends where the first node stopped, so that the next page
// misses nothing. The search asks for one record more than a page holds.
func merge(s Search, found map[string]Found) (feed apiv1.AuditFeed) {
	var cut uint64
	all := []apiv1.AuditRecord{}
	for _, node := range slices.Sorted(maps.Keys(found)) {
		f := found[node]
		if s.Text != "" && !f.AllFields {
			f.End = cmp.Or(f.End, new(apiv1.AuditEnd))
			f.End.Error = cmp.Or(f.End.Error, "it runs an older version, which searches only targets and reasons")
		}
		if f.End != nil {
			f.End.Node = node
			feed.Ends = append(feed.Ends, *f.End)
		}
		all, cut = append(all, f.Records...), max(cut, f.Stopped)
	}
	all = slices.DeleteFunc(all, func(r apiv1.AuditRecord) bool { return position(r) < cut })
	slices.SortStableFunc(all, newestFirst)
	if len(all) >= s.Limit {
		last, next := all[s.Limit-2], all[s.Limit-1]
		all, cut = all[:s.Limit-1], position(last)
		if last.Folded != nil { // its other records lie before its time
			cut = min(cut, position(next)+1)
		}
	}
	if feed.Items = all; cut != 0 {
		feed.Next, feed.SearchedTo = strconv.FormatUint(cut, 10), timeAt(cut)
	}
	return feed
}
