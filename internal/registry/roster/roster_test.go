package roster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// viewOf makes members a, b, ... of letters: L leader, V healthy voter, x dead voter,
// l healthy learner, d dead learner, r removed.
func viewOf(letters string) (v View) {
	for i, c := range letters {
		m := Member{Record: Record{ID: string(rune('a' + i)), State: Learner, Revision: 5}, Leader: c == 'L'}
		m.Votes, m.Healthy = strings.ContainsRune("LVx", c), strings.ContainsRune("LVl", c)
		m.Reachable, m.Configured = m.Healthy, c != 'r'
		if m.Votes {
			m.State = Voter
		} else if c == 'r' {
			m.State = Removed
		}
		v = append(v, m)
	}
	return v
}

func TestPlan(t *testing.T) {
	for _, tc := range []struct {
		view   string
		change Change
		want   string
	}{
		{"LVV", Change{Action: Remove, ID: "b"}, "b removed: can lose 1 more now, 0 after"},
		{"LVx", Change{Action: Remove, ID: "c"}, "c removed: can lose 0 more now, 0 after"},
		{"LVxV", Change{Action: Remove, ID: "c"}, "c removed: can lose 0 more now, 1 after"},
		{"LVxl", Change{Action: Remove, ID: "b"}, "cannot remove b: can lose 0 more now, no quorum after: 1 of 2 voters"},
		{"LVx", Change{Action: Demote, ID: "a"}, "cannot demote a"},
		{"LVx", Change{Action: Remove, ID: "b", Force: true}, "b removed: can lose 0 more now, no quorum after"},
		{"Ll", Change{Action: Remove, ID: "a", Force: true}, "cannot remove a: it is the last voter"},
		{"LVl", Change{Action: Promote, ID: "c"}, "c voter: can lose 0 more now, 1 after"},
		{"LVd", Change{Action: Promote, ID: "c", Force: true}, "c does not answer"},
		{"LVr", Change{Action: Promote, ID: "c"}, "node c was removed"},
		{"LVr", Change{Action: Allow, ID: "c"}, "c absent"},
		{"LVV", Change{Action: Allow, ID: "c"}, "c voter"},
		{"LxlV", Change{Action: Transfer}, "d voter"},
		{"Ll", Change{Action: Transfer}, "no other healthy voter"},
		{"LVV", Change{Action: Remove, ID: "z"}, `no member "z"`},
		{"LVV", Change{Action: Remove, ID: "b", Revision: 4}, "member b has revision 5"},
		{"LVV", Change{Action: "evict", ID: "b"}, `action "evict"`},
	} {
		p, err := viewOf(tc.view).Plan(tc.change)
		got := fmt.Sprintf("%s %s: %s", p.Member.ID, p.State, p.Cost)
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, tc.want) {
			t.Errorf("%s %+v: %q, want %q", tc.view, tc.change, got, tc.want)
		}
	}
}

func TestMayCleanUp_TheLastMember(t *testing.T) {
	for letters, want := range map[string]bool{
		"LVx": false, "LVlx": false, "LVVx": true, "LVxx": false, "LVVxx": true, "LVVV": false, "Ld": true,
	} {
		if v := viewOf(letters); v.MayCleanUp(v[len(v)-1]) != want {
			t.Errorf("%s: want %v", letters, want)
		}
	}
}

func TestWith_GuardsByRevisionAndKeepsTheOldValue(t *testing.T) {
	first, _ := Roster{}.With([]Record{{ID: "c", State: Voter}, {ID: "b", State: Voter}, {ID: "a", State: Voter}}, 1, 10)
	changes := []Record{
		{ID: "a", Revision: 1}, {ID: "b", State: Voter, Version: "v2", Revision: 1}, {ID: "c", State: Removed, Revision: 1},
	}
	second, err := first.With(changes, 2, 20)
	want := Roster{
		{ID: "b", State: Voter, Version: "v2", Since: 10, Revision: 2}, {ID: "c", State: Removed, Since: 20, Revision: 2},
	}
	if !slices.Equal(second, want) || first.Get("a").State != Voter {
		t.Fatalf("%+v became %+v, %v", first, second, err)
	}
	if _, err := second.With(changes[1:], 3, 30); err == nil || !err.Is(registry.ErrGuardFailed) {
		t.Errorf("an old revision: %v", err)
	}
}

func TestWith_BoundsRemovedMembers(t *testing.T) {
	var records []Record
	for i := range MaxRemoved + 1 {
		records = append(records, Record{ID: strconv.Itoa(i), State: Removed})
	}
	full, err := Roster{}.With(records[1:], 1, 1)
	if _, over := full.With(records[:1], 2, 2); err != nil || over == nil {
		t.Errorf("at the limit: %v; over it: %v", err, over)
	}
}
