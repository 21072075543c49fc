package audit

import (
	"cmp"
	"context"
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
	s := Search{Filter: in.Filter, Before: cursor, Limit: in.Limit + 1, Namespace: in.Namespace, Fold: in.Fold}
	if err := cmp.Or(badCursor, badSince, badUntil); err != nil {
		return s, err
	}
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

// Endpoints serves GET /api/v1/audit.
func Endpoints(nodes Cluster, now func() time.Time) []rest.Endpoint {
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

func newestFirst(a, b apiv1.AuditRecord) int { return b.Time.Compare(a.Time) }
