package audit

import (
	"cmp"
	"context"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

const (
	// readTime is how long a node reads files for one page.
	readTime = 500 * time.Millisecond
	// SearchTimeout is how long to wait for a node's Search.
	SearchTimeout = 2 * time.Second
	// maxReaders bounds the searches that read a node's files at a time, and so their buffers.
	maxReaders = 2
)

// Filter selects records; an empty field matches all.
type Filter struct {
	User   string `query:"user"`
	Action string `query:"action" example:"override" doc:"The start of an action. Logins are listed only under auth."`
	Text   string `query:"q" maxLength:"4096" doc:"Part of the user, address, action, target, its namespace's name, detail, reason, outcome or error, in any case. * stands for any text."`
	// Actions lets the console search its translations.
	Actions []string `query:"qAction,explode" maxItems:"100" doc:"Actions whose records count as a match of q."`
}

// Search asks a node for a page of its records. It travels between nodes as JSON.
type Search struct {
	Filter
	Namespace string
	// Since is an inclusive and Before an exclusive bound of the time, in nanoseconds since 1970; 0 means none.
	Since, Before uint64
	Limit         int
	// Bytes ends the page once its records take that much in the file.
	Bytes int
	// Fold makes one record of those of a write of several configurations.
	Fold bool
}

// Found is a node's response to a Search.
type Found struct {
	// Records holds the newest first.
	Records []apiv1.AuditRecord
	// Stopped, unless 0, is the position of the last record that was looked at. Older ones may match too.
	Stopped uint64
	// End is set if the search has run out of records before it reached Since.
	End *apiv1.AuditEnd
	// AllFields is false from 1.4.0, which looks for a Text only in targets and reasons.
	AllFields bool
}

// namespaceOf is the id with which a record's target begins, "" if it is about no namespace.
func namespaceOf(r *apiv1.AuditRecord) string {
	switch kind, _, _ := strings.Cut(r.Action, "."); kind {
	case "namespace", "quota":
		return r.Target
	case "fallback":
		id, _, _ := strings.Cut(r.Target, "/")
		return id
	case "service", "instance", "override", "standing_drain", "config":
		if id, _, found := strings.Cut(r.Target, "/"); found {
			return id
		}
	}
	return ""
}

func (s *Search) inNamespace(r *apiv1.AuditRecord) bool {
	return s.Namespace == "" || s.Namespace == namespaceOf(r)
}

// scan is a search that is shown a node's records, newest first.
type scan struct {
	Search
	found Found
	text  *wildcard.Finder
	// names has the namespaces whose names differ from their ids.
	names map[string]string
	// last is the position of the last record that was looked at, 0 before the first.
	last uint64
	done bool
}

func newScan(s Search, namespaces []registry.Namespace) *scan {
	names := map[string]string{}
	for _, n := range namespaces {
		if s.Text != "" && n.Name != "" && n.Name != n.ID {
			names[n.ID] = n.Name
		}
	}
	return &scan{Search: s, found: Found{AllFields: true}, text: wildcard.NewFinder(s.Text), names: names}
}

// reaches moves the scan to a position, and reports whether that lies in its range.
func (s *scan) reaches(at uint64) bool {
	if s.Before != 0 && at >= s.Before {
		return false
	}
	s.last, s.done = at, at < s.Since
	return !s.done
}

func (s *scan) selects(r *apiv1.AuditRecord) bool {
	return (s.User == "" || s.User == r.User) && strings.HasPrefix(r.Action, s.Action) && s.inNamespace(r) && s.hasText(r)
}

// consider takes the record of a line, if it is selected. A filter selects few, so it decodes their values only then.
func (s *scan) consider(line []byte) {
	if s.filters() && !s.selectsLine(line) {
		return
	}
	if r := new(apiv1.AuditRecord); json.Unmarshal(line, r) == nil { // a crash may have torn it
		s.take(r, len(line))
	}
}

func (s *Search) filters() bool { return cmp.Or(s.User, s.Action, s.Namespace, s.Text) != "" }

func (s *scan) selectsLine(line []byte) bool {
	var head struct{ User, Address, Action, Target, Detail, Reason, Outcome, Error string }
	if json.Unmarshal(line, &head) != nil {
		return false
	}
	return s.selects(&apiv1.AuditRecord{
		Origin: apiv1.Origin{User: head.User, Address: head.Address},
		Action: head.Action, Target: head.Target, Detail: head.Detail, Reason: head.Reason, Outcome: head.Outcome, Error: head.Error,
	})
}

func (s *scan) take(r *apiv1.AuditRecord, size int) {
	if s.Fold && s.found.fold(r) {
		return
	}
	s.found.Records, s.Bytes = append(s.found.Records, *r), s.Bytes-size
	if len(s.found.Records) >= s.Limit || s.Bytes <= 0 {
		s.stop()
	}
}

// hasText also looks at the target as the console shows it, with the name of its namespace.
func (s *scan) hasText(r *apiv1.AuditRecord) bool {
	fields := []string{r.User, r.Address, r.Action, r.Target, r.Detail, r.Reason, r.Outcome, r.Error}
	if slices.ContainsFunc(fields, s.text.In) || slices.Contains(s.Actions, r.Action) {
		return true
	}
	id := namespaceOf(r)
	return s.names[id] != "" && s.text.In(s.names[id]+" ("+id+")"+r.Target[len(id):])
}

func (s *scan) stop() { s.found.Stopped, s.done = s.last, true }

// Search looks through the records in memory and then, for a bounded time, through the kept files. It finds
// namespaces by their names too. It fails if ctx ends while other searches read. A nil Log has no records.
func (l *Log) Search(ctx context.Context, q Search, namespaces []registry.Namespace) (Found, error) {
	if l == nil {
		return Found{End: &apiv1.AuditEnd{Error: "the audit log is off"}}, nil
	}
	s, j := newScan(q, namespaces), l.journalOf(q.Action)
	l.mu.Lock()
	recent := slices.Clone(j.recent) // which also has the records that the file did not take
	l.mu.Unlock()
	for _, e := range slices.Backward(recent) {
		if s.reaches(position(e.AuditRecord)) && s.selects(&e.AuditRecord) {
			s.take(&e.AuditRecord, e.size)
		}
		if s.done {
			return s.found, nil
		}
	}
	if len(recent) > 0 && (s.Before == 0 || position(recent[0].AuditRecord) < s.Before) {
		s.Before = position(recent[0].AuditRecord)
	}
	select {
	case l.readers <- struct{}{}:
		defer func() { <-l.readers }()
	case <-ctx.Done():
		return Found{}, ctx.Err()
	}
	s.read(j.path, time.Now().Add(l.readTime))
	return s.found, nil
}

// read goes on in the files, at least by one record.
func (s *scan) read(path string, deadline time.Time) {
	var work bulk.Work
	defer work.Pause()
	end := &apiv1.AuditEnd{}
	for line, err := range keptLines(path, s.Before) {
		if err != nil {
			end.Error = err.Error()
			break
		}
		work.Did(len(line))
		if at, found := linePosition(line); found && s.reaches(at) {
			s.consider(line)
			if !s.done && !time.Now().Before(deadline) {
				s.stop()
			}
		}
		if s.done {
			return
		}
	}
	if s.last == 0 { // all records are newer than the range
		s.last = oldestKept(path)
	}
	if s.last != 0 {
		end.Oldest = timeAt(s.last)
	}
	s.found.End = end
}

// journalOf is where a filter for an action looks. A flood of logins must not bury the changes.
func (l *Log) journalOf(action string) *journal {
	if strings.HasPrefix(action+".", accessPrefix) {
		return &l.access
	}
	return &l.changes
}

func position(r apiv1.AuditRecord) uint64 { return uint64(r.Time.UnixNano()) }

// positionAt is the position of a time, which is never 0.
func positionAt(t time.Time) uint64 {
	return uint64(max(t.Sub(time.Unix(0, 0)), 1)) // Sub saturates
}

func timeAt(position uint64) time.Time {
	return time.Unix(0, int64(min(position, math.MaxInt64))).UTC()
}
