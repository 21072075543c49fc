package schedule

import (
	"fmt"
	"testing"
	"time"
)

func TestPace_FirstAtOnceThenLongerAndLonger(t *testing.T) {
	p := Pace{Min: 20 * time.Millisecond, Max: 500 * time.Millisecond}
	now := time.Unix(1000, 0)
	if due := p.Due(now); due != now {
		t.Fatalf("the first is due at %s", due)
	}
	var gaps []time.Duration
	for range 7 { // always several to send
		p.Sent(now, 2)
		next := p.Due(now)
		gaps = append(gaps, next.Sub(now)/time.Millisecond)
		now = next
	}
	if got := fmt.Sprint(gaps); got != "[20ns 40ns 80ns 160ns 320ns 500ns 500ns]" {
		t.Error(got)
	}
	p.Sent(now, 1)
	if next := p.Due(now).Sub(now); next != 250*time.Millisecond {
		t.Errorf("after one that came alone the window is %s", next)
	}
	now = now.Add(2 * time.Second)
	if due := p.Due(now); due != now {
		t.Error("after a quiet time the first is not due at once")
	}
	if p.Sent(now, 5); p.window != 20*time.Millisecond {
		t.Errorf("window %s after a quiet time", p.window)
	}
}
