package problems

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCount_IsBoundedKeepsNamesAndLosesNoProblem(t *testing.T) {
	var all []apiv1.Problem
	add := func(namespace, service string) {
		all = append(all, apiv1.Problem{Kind: "down", ServiceKey: apiv1.ServiceKey{Namespace: namespace, Group: "G", Service: service}})
	}
	for i := range 2000 {
		add("dev", fmt.Sprint(i))
	}
	add("prod", "a\xff")
	for i := range 3000 {
		add(fmt.Sprint(i), "a")
	}
	silenced := Series{"down", "dev", "G", "1999"}
	counts, sum := Count(all, map[Series]int{silenced: 1}), 0
	for _, n := range counts {
		sum += n
	}
	if sum != len(all) || len(counts) != maxNamed+maxRests+1 {
		t.Errorf("%d series count %d of %d problems", len(counts), sum, len(all))
	}
	for s, want := range map[Series]int{silenced: 1, {"down", "prod", "G", "a?"}: 1, {"down", "dev", "", ""}: 2000 - maxNamedInNamespace} {
		if counts[s] != want {
			t.Errorf("%v counts %d, want %d", s, counts[s], want)
		}
	}
}
