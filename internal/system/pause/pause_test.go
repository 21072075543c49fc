package pause

import (
	"testing"
	"time"
)

func TestDetector_ReportsTheEndOfAPauseToWhoeverAsksFirst(t *testing.T) {
	d, start := Detector{Shortest: time.Second}, time.Now()
	at := func(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }
	if got := d.Resumed(at(5000)); !got.IsZero() {
		t.Errorf("a pause before the first tick, until %s", got)
	}
	d.Tick(at(5000), 100*time.Millisecond)
	d.Tick(at(6100), 100*time.Millisecond)
	if got := d.Resumed(at(6150)); !got.IsZero() {
		t.Errorf("a tick that was 1 s late is a pause, until %s", got)
	}
	first := d.Resumed(at(9000))
	d.Tick(at(9010), 100*time.Millisecond)
	if later := d.Resumed(at(9050)); !first.Equal(at(9000)) || !later.Equal(first) {
		t.Errorf("resumed at +%s, then at +%s", first.Sub(start), later.Sub(start))
	}
}
