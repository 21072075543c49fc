package audit

import (
	"context"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/apiv1"
)

// Filter selects records; an empty field matches all.
type Filter struct {
	User   string `query:"user"`
	Action string `query:"action" example:"override" doc:"The start of an action. Logins are listed only under auth."`
	Text   string `query:"q" doc:"Part of the target or the reason."`
}

// Query asks a node for its newest records. It travels between nodes as JSON.
type Query struct {
	Filter
	// Before is an exclusive bound of the time, in nanoseconds since 1970; 0 means none.
	Before uint64
	Limit  int
}

func (q Query) matches(r apiv1.AuditRecord) bool {
	return (q.Before == 0 || position(r) < q.Before) && (q.User == "" || q.User == r.User) &&
		strings.HasPrefix(r.Action, q.Action) && (strings.Contains(r.Target, q.Text) || strings.Contains(r.Reason, q.Text))
}

func position(r apiv1.AuditRecord) uint64 { return uint64(r.Time.UnixNano()) }

// Recent returns the records in memory that a query selects, newest first. A nil Log has none.
func (l *Log) Recent(q Query) (found []apiv1.AuditRecord) {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	j := &l.changes // a flood of logins must not bury them
	if strings.HasPrefix(q.Action+".", accessPrefix) {
		j = &l.access
	}
	for i := len(j.recent) - 1; i >= 0 && len(found) < q.Limit; i-- {
		if r := j.recent[i].AuditRecord; q.matches(r) {
			found = append(found, r)
		}
	}
	return found
}

type listInput struct {
	Filter
	rest.Paging
}

// Endpoints serves GET /api/v1/audit. ask returns Recent of each node that answers, and the ids of
// the other members.
func Endpoints(ask func(context.Context, Query) ([][]apiv1.AuditRecord, []string)) []rest.Endpoint {
	list := func(c *rest.Call, in *listInput) (apiv1.AuditFeed, error) {
		before, err := in.Before()
		if err != nil {
			return apiv1.AuditFeed{}, err
		}
		answers, unanswered := ask(c, Query{Filter: in.Filter, Before: before, Limit: in.Limit + 1})
		all := slices.Concat(answers...)
		slices.SortFunc(all, func(a, b apiv1.AuditRecord) int { return b.Time.Compare(a.Time) })
		return apiv1.AuditFeed{Feed: rest.Feed(in.Paging, all, position), Unanswered: unanswered}, nil
	}
	op := rest.Get("/audit", "listAudit", "List the newest changes or logins of all nodes", request.AdminReads)
	return rest.Tagged("events", rest.JSON(op, list))
}
