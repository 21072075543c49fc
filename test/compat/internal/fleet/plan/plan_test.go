package plan

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

var sdks = []SDK{{"http", true}, {"a", false}, {"b", false}}

func TestNew_TheSeedDecides(t *testing.T) {
	if !reflect.DeepEqual(New(1, sdks), New(1, sdks)) {
		t.Error("one seed gave two plans")
	}
	if reflect.DeepEqual(New(1, sdks), New(2, sdks)) {
		t.Error("two seeds gave one plan")
	}
}

func TestNew_StepsFitTheirInstances(t *testing.T) {
	for seed := range uint64(200) {
		p := New(seed, sdks)
		steps := p.Setup
		for _, e := range p.Episodes {
			steps = slices.Concat(steps, e.Steps)
		}
		registered := map[int]bool{}
		for _, s := range slices.Concat(steps, p.LastSetup, p.Deaths) {
			if s.Op != judge.Register && !registered[s.Instance] {
				t.Fatalf("seed %d: %s of an instance that is not registered", seed, s.Op)
			}
			registered[s.Instance] = s.Op == judge.Register || s.Op == judge.Edit
		}
		held := map[Instance]bool{}
		for _, in := range p.Instances {
			if in.IP = ""; held[in] {
				t.Fatalf("seed %d: provider %d has two instances in %s", seed, in.Provider, in.Service)
			}
			held[in] = true
		}
	}
}

func TestNew_EverySeedHasTheSituations(t *testing.T) {
	for seed := range uint64(200) {
		p := New(seed, sdks)
		drainedForGood, leftAfter, episodesOf := map[string]bool{}, map[Fault]int{}, map[string]map[Fault]bool{}
		for _, e := range p.Episodes {
			for _, s := range e.Steps {
				in := p.Instances[s.Instance]
				provider := p.Providers[in.Provider]
				if s.Enabled != nil && !*s.Enabled && p.StepsOf(s.Instance) == 2 && e.Fault == p.Episodes[0].Fault {
					drainedForGood[provider.SDK.Name] = true
				}
				if s.Op == judge.Deregister && provider.Role == Leaver && provider.Node == e.Node && s.At < 1500*time.Millisecond {
					leftAfter[e.Fault]++
				}
				if episodesOf[in.Service] == nil {
					episodesOf[in.Service] = map[Fault]bool{}
				}
				episodesOf[in.Service][e.Fault] = true
			}
		}
		onlyInCut := slices.ContainsFunc(p.Services, func(s string) bool { return len(episodesOf[s]) == 1 && episodesOf[s][CutClients] })
		if len(drainedForGood) != len(sdks) || leftAfter[Stop] == 0 || leftAfter[Kill] == 0 || !onlyInCut {
			t.Fatalf("seed %d: drained %v, left after %v, a service that changes only in the cut: %t", seed, drainedForGood, leftAfter, onlyInCut)
		}
	}
}
