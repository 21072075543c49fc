package mistakes

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestFind_AMemberWithoutAReportIsNamedAndMakesNoHostSilent(t *testing.T) {
	search := Search{Kinds: []string{apiv1.MistakeUnconnected}, Admin: true}
	var all Report
	all.Add(Report{Logins: []Login{{Client{Host: "10.0.0.1"}, "shop", time.Minute}}, Silences: map[string]time.Duration{"10.0.0.1": time.Hour}})
	if found := search.Find(all); len(found.Items) != 1 || len(found.Notes) != 0 {
		t.Errorf("with all members: %+v", found)
	}
	all.Unheard = []string{"n3"}
	if found := search.Find(all); len(found.Items) != 0 || len(found.Notes) != 1 || !strings.Contains(found.Notes[0], "n3") {
		t.Errorf("without n3: %+v", found)
	}
}

func TestHear_AllocatesNothing(t *testing.T) {
	log := NewLog(nil)
	if n := testing.AllocsPerRun(100, func() { log.Hear("10.0.0.1", time.Now()) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// BenchmarkHear is all that a permitted HTTP request pays.
func BenchmarkHear(b *testing.B) {
	log, now := NewLog(nil), time.Now()
	for b.Loop() {
		log.Hear("10.12.134.201", now)
	}
}
