package audit

import (
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestFold_TellsRefusedWritesApartByTheirTime(t *testing.T) {
	s := newScan(Search{Limit: 10, Bytes: 1000, Fold: true}, nil)
	for i, age := range []time.Duration{0, time.Millisecond, failedWriteGap - time.Millisecond, failedWriteGap} {
		s.take(&apiv1.AuditRecord{Time: start.Add(-age), Action: "config.publish", Target: fmt.Sprint("dev/G/", i), Outcome: "refused"}, 1)
	}
	rows := s.found.Records
	if len(rows) != 2 || rows[0].Folded.Counts["config.publish"] != 3 || rows[1].Folded != nil {
		t.Errorf("rows %+v, want one of three records and a single one", rows)
	}
}

func TestMerge_MissesNoRecordThatAnotherNodeMadeDuringAFoldedWrite(t *testing.T) {
	write := apiv1.AuditRecord{Time: second(9), Folded: &apiv1.FoldedRecords{Began: second(1), Counts: map[string]int{"config.publish": 2}}}
	during := apiv1.AuditRecord{Time: second(5)}
	feed := merge(Search{Limit: 2}, map[string]Found{
		"n1": {Records: []apiv1.AuditRecord{write}},
		"n2": {Records: []apiv1.AuditRecord{during}},
	})
	if len(feed.Items) != 1 || !feed.SearchedTo.After(during.Time) {
		t.Errorf("the page of %d rows ends at %v, which skips %v", len(feed.Items), feed.SearchedTo, during.Time)
	}
}
