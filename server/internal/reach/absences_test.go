package reach

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

func TestDoubts(t *testing.T) {
	silent := func(id string, d time.Duration) response {
		return response{absent: absent{Silent: map[string]time.Duration{id: d}}}
	}
	for _, row := range []struct {
		n1, n2 response
		want   string
	}{
		{silent("n3", time.Hour), silent("n3", time.Hour), "[] [n3]"},
		{silent("n3", time.Hour), silent("n3", 0), "[n3 does not respond"},
		{silent("n4", time.Second), response{}, "n4 has left the cluster, and its consumers may need another 59s"},
		{response{Full: true}, response{}, "[n1 has had more consumers than it can remember"},
		{response{}, response{Cut: true}, "[n2 has more of these consumers than it can list"},
	} {
		c := doubts(map[string]response{"n1": row.n1, "n2": row.n2}, []report.Member{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}},
			roster.Roster{{ID: "n3"}}, time.Minute)
		if got := fmt.Sprint(c.Incomplete, c.Lost); !strings.Contains(got, row.want) {
			t.Errorf("%s, want %s", got, row.want)
		}
	}
}
