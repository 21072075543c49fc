package plan

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"
)

func TestGenerate_DependsOnTheSeedAlone(t *testing.T) {
	for seed := range uint64(100) {
		if a, b := Generate(seed), Generate(seed); !reflect.DeepEqual(a, b) {
			t.Fatalf("one seed, two schedules:\n%v\n%v", a, b)
		}
	}
}

func TestGenerate_ConsecutiveSeedsCrossAllOperationsAndFaults(t *testing.T) {
	want := len(Operations) * len(Faults)
	for _, first := range []uint64{0, 7, 1_000_003} {
		pairs := map[string]bool{}
		for i := range uint64(want) {
			step := Generate(first + i).Steps[0]
			pairs[fmt.Sprint(step.Operation, " ", step.Fault)] = true
		}
		if len(pairs) != want {
			t.Errorf("%d pairs from seed %d on, want %d", len(pairs), first, want)
		}
	}
}

func TestGenerate_ReachesEveryPointOnEveryKindOfCluster(t *testing.T) {
	seen, longest := map[string]bool{}, time.Duration(0)
	for seed := range uint64(2000) {
		s := Generate(seed)
		for _, step := range s.Steps {
			seen[fmt.Sprint(step.Operation, " ", step.Point, s.Size, s.Busy)] = true
			longest = max(longest, step.Downtime, step.Outage)
		}
	}
	want := 0
	for _, op := range Operations {
		want += 4 * len(Points[op]) // three and five nodes, busy and idle
	}
	if len(seen) != want || longest != 30*time.Second {
		t.Errorf("%d combinations with downtimes up to %s, want %d and 30s", len(seen), longest, want)
	}
}

func TestGenerate_SchedulesCanBeCarriedOut(t *testing.T) {
	for seed := range uint64(2000) {
		s := Generate(seed)
		for i, step := range s.Steps {
			first := slices.Contains([]Operation{Grow, Add, Upgrade}, step.Operation)
			switch {
			case first && i > 0, step.Operation == Grow && !s.Grown:
				t.Fatalf("the cluster does not start as the operation needs: %v", s)
			case slices.Max(step.Kills) >= s.Size, len(slices.Compact(slices.Clone(step.Kills))) < len(step.Kills):
				t.Fatalf("kills a node that is missing or dead: %v", s)
			}
		}
	}
}
