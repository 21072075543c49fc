package admin

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newAudit() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "audit",
		GroupID: cli.GroupAccess,
		Short:   "Show who changed what, oldest first",
		Long: `Search the audit logs of all nodes, rotated files included. When the search reaches the end
of what a node keeps, it says how far back that is.`,
		Example: `  rollcall audit --by ann
  rollcall audit -q token:ci
  rollcall audit -n prod --since 2d --until 1d --limit 0
  rollcall audit --action override.set -o json   # old and new values`,
	})
	f := cmd.Flags()
	by := f.String("by", "", "only changes by this `user`, or by token:NAME")
	action := f.String("action", "", "only this `action`, such as override.set; auth shows logins")
	search := f.StringP("search", "q", "", "only records with this `text` in the user, address, action, target or reason, in any case")
	namespace := f.StringP("namespace", "n", "", "only changes of the namespace with this `id`, or within it")
	since := f.String("since", "", "only records from this `time` on: RFC 3339, or a duration before now such as 24h")
	until := f.String("until", "", "only records before this `time`")
	limit := f.Uint16("limit", 50, "show the newest `N` records; 0 shows all that are kept")
	cli.CompleteFlag(cmd, "namespace", cli.CompleteNamespaces())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		if err := s.NoteNamespaceNames(ctx, *namespace); err != nil {
			return err
		}
		from, to, err := cli.Period(*since, *until, time.Now())
		if err != nil {
			return err
		}
		found := auditSearch{limit: int(*limit), records: []apiv1.AuditRecord{}, ends: map[string]apiv1.AuditEnd{}}
		filter := api.Query("user", *by, "action", *action, "q", *search, "namespace", *namespace, "since", from, "until", to)
		if err := found.fetch(ctx, s.API, filter); err != nil {
			return err
		}
		defer found.noteGaps(s)
		slices.Reverse(found.records)
		return cli.Listing[apiv1.AuditRecord]{
			Header: []any{"TIME", "USER", "FROM", "ACTION", "TARGET", "OUTCOME", "REASON"},
			Name:   func(r apiv1.AuditRecord) string { return strings.Replace(r.Target, "/", " ", 1) }, // the namespace as in spell.NameIn
			Row: func(r apiv1.AuditRecord) []any {
				return []any{r.Time, r.User, r.Address, actionOf(r), targetOf(r), r.Outcome, r.Reason}
			},
			Empty: found.emptyText(),
		}.Print(s, found.records)
	})
}

func targetOf(r apiv1.AuditRecord) string {
	if r.Detail == "" || actionOf(r) != r.Action { // which says it already
		return r.Target
	}
	return r.Target + ": " + r.Detail
}

// actionOf tells a rollback from another publish. The action itself is the same, since scripts select by it.
func actionOf(r apiv1.AuditRecord) string {
	publishes := r.Action == "config.publish" || r.Action == "config.approve"
	if value, is := r.New.(map[string]any); is && r.Outcome == "ok" && publishes {
		if to, is := value["rolledBackTo"].(float64); is {
			return fmt.Sprintf("%s (rolled back to %.0f)", r.Action, to)
		}
	}
	return r.Action
}

// auditSearch collects the pages of a search.
type auditSearch struct {
	// limit is 0 for all records.
	limit      int
	records    []apiv1.AuditRecord
	cut        bool
	unanswered []string
	ends       map[string]apiv1.AuditEnd
}

func (a *auditSearch) full() bool { return a.limit > 0 && len(a.records) >= a.limit }

// emptyText does not say of a partial search that there is nothing.
func (a *auditSearch) emptyText() string {
	failed := slices.ContainsFunc(slices.Collect(maps.Values(a.ends)), func(end apiv1.AuditEnd) bool { return end.Error != "" })
	if failed || len(a.unanswered) > 0 {
		return "No audit records found in the part that could be searched."
	}
	return "No audit records found."
}

func (a *auditSearch) fetch(ctx context.Context, c *api.Client, query url.Values) error {
	for {
		size := 1000
		if a.limit > 0 {
			size = min(size, a.limit-len(a.records))
		}
		query.Set("limit", strconv.Itoa(size))
		var page apiv1.AuditFeed
		if err := c.Get(ctx, api.Path("audit"), query, &page); err != nil {
			return err
		}
		a.records, a.unanswered = append(a.records, page.Items...), append(a.unanswered, page.Unanswered...)
		for _, end := range page.Ends {
			a.ends[end.Node] = end
		}
		if a.cut = page.Next != ""; !a.cut || a.full() {
			return nil
		}
		query.Set("cursor", page.Next)
	}
}

// noteGaps says what the search has not seen: each node keeps the only copy of its audit log.
func (a *auditSearch) noteGaps(s *cli.Session) {
	for _, id := range slices.Compact(slices.Sorted(slices.Values(a.unanswered))) {
		s.Note("Records may be missing: %s does not answer, and only it has the changes that it took.", id)
	}
	if a.cut {
		s.NoteCut(len(a.records), "records")
	}
	var oldest []string
	for _, id := range slices.Sorted(maps.Keys(a.ends)) {
		switch end := a.ends[id]; {
		case end.Error != "":
			s.Note("Records of %s may be missing: %s.", id, end.Error)
		case a.full():
		case !end.Oldest.IsZero():
			oldest = append(oldest, output.Cell(end.Oldest)+" on "+id)
		}
	}
	if len(oldest) > 0 && (s.Format == output.Table || len(a.records) == 0) {
		s.Note("Searched back to the oldest kept records: %s.", strings.Join(oldest, ", "))
	}
}
