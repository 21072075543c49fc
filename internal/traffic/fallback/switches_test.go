package fallback

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

var pay = registry.NewServiceKey("laptop", "", "pay")

// switchesOf reads switches such as 3:dev>shared, which begin with their time.
func switchesOf(text string) Switches {
	s := Switches{}
	for word := range strings.FieldsSeq(text) {
		from, to, _ := strings.Cut(word[2:], ">")
		s[pay] = append(s[pay], &timeline.Event{Service: pay, Time: int64(word[0] - '0'), Detail: timeline.SwitchDetail(from, to)})
	}
	return s
}

func TestUnserved_LeavesOutTheTimeOfABorrowedList(t *testing.T) {
	for switches, want := range map[string]string{
		"1:dev> 9:>dev":                 "2-8 expired;",
		"2:>dev 8:dev>":                 "",
		"8:dev>":                        "", // the first has left the timeline
		"2:>dev 4:dev>shared 8:shared>": "",
		"3:>dev 5:dev> 6:>dev 8:dev>":   "2-3 expired;5-6 borrowing_ended;",
		"2:>dev 4:dev>shared 7:shared>": "7-8 borrowing_ended;",
	} {
		_, _, gaps := switchesOf(switches).Unserved(nil, []*outbox.Gap{{Service: pay, Since: 2, Until: 8, Cause: outbox.ByExpiry}})
		got := ""
		for _, g := range gaps {
			got += fmt.Sprintf("%d-%d %s;", g.Since, g.Until, g.Cause)
		}
		if got != want {
			t.Errorf("%s: %q, want %q", switches, got, want)
		}
	}
}

func TestFormer_FindsASourceInAnotherGroup(t *testing.T) {
	s := switchesOf("1:>dev/G 2:dev/G>shared")
	for source, want := range map[registry.ServiceKey]int{
		registry.NewServiceKey("dev", "G", "pay"): 1, registry.NewServiceKey("dev", "", "pay"): 0, registry.NewServiceKey("shared", "", "pay"): 0,
	} {
		if got := s.Former([]registry.ServiceKey{source}); len(got) != want {
			t.Errorf("%s: %v", source, got)
		}
	}
}
