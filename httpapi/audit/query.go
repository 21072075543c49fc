package audit

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Filter selects records; an empty field matches all.
type Filter struct {
	User   string `query:"user"`
	Action string `query:"action" example:"override" doc:"The start of an action. Logins are listed only under auth."`
	Text   string `query:"q" maxLength:"4096" doc:"Part of the target, the name of its namespace or the reason, in any case. * stands for any text."`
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

// journalOf is where a filter for an action looks. A flood of logins must not bury the changes.
func (l *Log) journalOf(action string) *journal {
	if strings.HasPrefix(action+".", accessPrefix) {
		return &l.access
	}
	return &l.changes
}

// Recent returns the records in memory that a query selects, newest first. A nil Log has none.
func (l *Log) Recent(q Query) (found []apiv1.AuditRecord) {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	j := l.journalOf(q.Action)
	for i := len(j.recent) - 1; i >= 0 && len(found) < q.Limit; i-- {
		if r := j.recent[i].AuditRecord; q.matches(r) {
			found = append(found, r)
		}
	}
	return found
}
