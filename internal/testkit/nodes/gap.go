package nodes

import "time"

// LongestGapBegan is when the time that LongestGap returns began.
func (w *Writers) LongestGapBegan() (began time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	var longest time.Duration
	for i := 1; i < len(w.acks); i++ {
		if gap := w.acks[i].Done.Sub(w.acks[i-1].Done); gap > longest {
			longest, began = gap, w.acks[i-1].Done
		}
	}
	return began
}
