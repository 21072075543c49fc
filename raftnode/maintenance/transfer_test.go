package maintenance

import (
	"testing"
	"time"
)

func TestTransferWatch_EndsOnlyAfterALongRow(t *testing.T) {
	w := NewTransfer(nil, 5*time.Second, nil)
	start := time.Unix(100, 0)
	if w.tooLong(start) || w.tooLong(start.Add(4*time.Second)) {
		t.Error("too early")
	}
	w.Passed()
	if w.tooLong(start.Add(6 * time.Second)) {
		t.Error("an entry went through in between")
	}
	for second := 7; second <= 12; second++ {
		if got := w.tooLong(start.Add(time.Duration(second) * time.Second)); got != (second == 12) {
			t.Errorf("after %d s of refusals: %v", second-6, got)
		}
	}
}

func TestTransferWatch_APauseIsNoStuckTransfer(t *testing.T) {
	w := NewTransfer(nil, 5*time.Second, nil)
	for _, ms := range []int64{0, 100, 30_100, 30_101, 30_800} {
		if w.tooLong(time.UnixMilli(ms)) {
			t.Errorf("stuck at %d ms", ms)
		}
	}
}
