package readiness

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

func TestProgress_OnlyALeadersWordMakesItCurrent(t *testing.T) {
	var p progress
	first, second := time.Unix(100, 0), time.Unix(200, 0)
	p.word(&peerpb.ProgressResponse{Leads: true, Applied: 5}, first)
	p.look(4, true)
	if !p.current.IsZero() {
		t.Errorf("current at %v with an entry missing", p.current)
	}
	p.look(5, true)
	p.word(&peerpb.ProgressResponse{Applied: 9}, second)
	p.look(5, true)
	if !p.current.Equal(first) {
		t.Errorf("current at %v, want %v, when the leader last spoke", p.current, first)
	}
}
