package audit

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// A node's share of a page takes up to bytesPerRecord for each record of the limit, within these bounds. It is in
// memory twice: as JSON, and decoded.
const bytesPerRecord, minPageBytes, maxPageBytes, pageCopies = 2 << 10, 256 << 10, recentBytes, 2

// Cluster is the nodes that have logs. It is safe for concurrent use.
type Cluster interface {
	// Size is the number of nodes.
	Size() int
	// Search returns the responses by node id, and the ids of the other nodes.
	Search(context.Context, Search) (found map[string]Found, unanswered []string)
}

type listInput struct {
	Filter
	Namespace string `query:"namespace" doc:"Only changes of this namespace, or within it."`
	Since     string `query:"since" example:"24h" doc:"An RFC 3339 time, or a duration before now."`
	Until     string `query:"until" doc:"Like since, but exclusive."`
	Fold      bool   `query:"fold" doc:"List a write of several configurations as one record, which has folded."`
	rest.Paging
}

// search is the question for a page, without its Bytes.
func (in *listInput) search(now time.Time) (Search, error) {
	cursor, badCursor := in.Before()
	since, badSince := rest.Moment("since", in.Since, now)
	until, badUntil := rest.Moment("until", in.Until, now)
	s := Search{Query: Query{Filter: in.Filter, Before: cursor, Limit: in.Limit + 1}, Namespace: in.Namespace, Fold: in.Fold}
	if err := cmp.Or(badCursor, badSince, badUntil); err != nil {
		return s, err
	}
	// Earlier releases ignore Namespace. Each target in one has its id, so this spares them most other records.
	s.Text = cmp.Or(s.Text, s.Namespace)
	if in.Since != "" {
		s.Since = positionAt(time.UnixMilli(since))
	}
	if in.Until != "" {
		if in.Since != "" && since > until {
			return s, registry.Invalid("until", in.Until, "must not lie before since")
		}
		end := positionAt(time.UnixMilli(until))
		s.Before = min(cmp.Or(cursor, end), end)
	}
	return s, nil
}

// SearchEndpoints serves GET /api/v1/audit.
func SearchEndpoints(nodes Cluster, now func() time.Time) []rest.Endpoint {
	list := func(c *rest.Call, in *listInput) (apiv1.AuditFeed, error) {
		s, err := in.search(now())
		if err != nil {
			return apiv1.AuditFeed{}, err
		}
		size := nodes.Size()
		s.Bytes = max(1, min(max(in.Limit*bytesPerRecord, minPageBytes), maxPageBytes, c.Request.MaxJSON()/size))
		if err := c.Request.Reserve(pageCopies * size * s.Bytes); err != nil {
			return apiv1.AuditFeed{}, err
		}
		found, unanswered := nodes.Search(c, s)
		feed := merge(s, found)
		feed.Unanswered = unanswered
		return feed, nil
	}
	op := rest.Get("/audit", "listAudit", "Search the changes or logins of all nodes, newest first", request.AdminReads)
	return rest.Tagged("events", rest.JSON(op, list))
}

// Endpoints is SearchEndpoints for the records in memory alone. ask returns Recent of each node that answers, and
// the ids of the other members.
func Endpoints(ask func(context.Context, Query) ([][]apiv1.AuditRecord, []string)) []rest.Endpoint {
	return SearchEndpoints(recentOnly(ask), time.Now)
}

type recentOnly func(context.Context, Query) ([][]apiv1.AuditRecord, []string)

func (recentOnly) Size() int { return 1 }

func (ask recentOnly) Search(ctx context.Context, s Search) (map[string]Found, []string) {
	lists, unanswered := ask(ctx, s.Query)
	all := slices.Concat(lists...)
	slices.SortFunc(all, newestFirst)
	return map[string]Found{"": {Records: all[:min(len(all), s.Limit)], End: &apiv1.AuditEnd{RecentOnly: true}}}, unanswered
}

func newestFirst(a, b apiv1.AuditRecord) int { return b.Time.Compare(a.Time) }
