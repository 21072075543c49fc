package audit

import (
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// failedWriteGap is the most time between the first and last record of a write that failed, which has no index to be known by.
const failedWriteGap = time.Second

// sameWrite reports whether an older record is of the same write of configurations as a row, and in its namespace.
func sameWrite(row, older *apiv1.AuditRecord) bool {
	if !strings.HasPrefix(row.Action, "config.") || !strings.HasPrefix(older.Action, "config.") {
		return false
	}
	if row.Index != older.Index || namespaceOf(row) != namespaceOf(older) {
		return false
	}
	if row.Index != 0 {
		return true
	}
	sameRequest := row.Origin == older.Origin && row.Request == older.Request && row.Reason == older.Reason
	sameOutcome := row.Outcome == older.Outcome && row.Error == older.Error
	return sameRequest && sameOutcome && row.Time.Sub(older.Time) < failedWriteGap
}

// configOf is a target without its gray content.
func configOf(r *apiv1.AuditRecord) string {
	key, _, _ := strings.Cut(r.Target, " ")
	return key
}

// fold counts a record in the row of its write, and reports whether it did. The records of a write of one
// configuration, such as a promotion, keep their own rows.
func (f *Found) fold(r *apiv1.AuditRecord) bool {
	first := len(f.Records)
	for first > 0 && sameWrite(&f.Records[first-1], r) {
		first--
	}
	if first == len(f.Records) {
		return false
	}
	row := &f.Records[first]
	if row.Folded == nil {
		if configOf(row) == configOf(r) {
			return false
		}
		row.Folded = &apiv1.FoldedRecords{Counts: map[string]int{}}
		row.Old = nil
		row.New = nil
		for _, newer := range f.Records[first:] {
			row.Folded.Counts[newer.Action]++
		}
		f.Records = f.Records[:first+1]
	}
	row.Folded.Counts[r.Action]++
	row.Folded.Began = r.Time
	return true
}
