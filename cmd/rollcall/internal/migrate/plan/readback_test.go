package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestPlan_WritesWithoutEffectAreVariedThenReported(t *testing.T) {
	overlay := Traits{ServingOnly: true, Overlay: true}
	labelled := func(in *Instance) { in.Metadata["old"] = "1" }
	for name, c := range map[string]struct {
		traits          Traits
		source, target  list
		writes, failing string
	}{
		"drained":  {overlay, list{original(1)}, list{original(1, marked, disabled)}, "0 correct, 2 update, 62 correct", "is disabled"},
		"weighted": {overlay, list{original(1)}, list{original(1, marked, heavier)}, "0 correct, 2 update, 62 correct", "has the weight 2 instead of 1"},
		"labelled": {overlay, list{original(1)}, list{original(1, marked, labelled)}, "0 correct, 2 update, 62 correct", "has other metadata: old"},
		"old digest": {
			overlay, list{original(1, heavier)}, list{mirror(1)}, "0 update, 2 correct, 62 update",
			"has the weight 1 instead of 2 and has other metadata: " + keyDigest,
		},
		"override":      {Traits{}, list{original(1)}, list{original(1, marked, disabled)}, "0 update, 2 update, 62 update", "is disabled"},
		"never listed":  {Traits{}, list{original(1)}, nil, "0 create, 2 create, 62 create", "is not listed after its registration"},
		"survivor":      {overlay, nil, list{mirror(1)}, "0 remove, 2 adopt, 62 remove", "is still listed after its removal"},
		"never adopted": {Traits{}, nil, list{mirror(1)}, "0 remove, 2 remove, 62 remove", "is still listed after its removal"},
	} {
		t.Run(name, func(t *testing.T) {
			p := New(Policy{Source: policy.Source, TTL: policy.TTL}, c.traits)
			var writes []string
			for second := range 70 {
				got := p.Plan(at(second), holding(c.source...), holding(c.target...))
				for _, change := range got.Changes {
					writes = append(writes, fmt.Sprint(second, " ", change.Action))
					p.Wrote(at(second), change)
				}
				if failing := got.Failing[original(1).InstanceKey]; (second >= 4) != (failing == c.failing) {
					t.Fatalf("at %d s the mirror is failing with %q", second, failing)
				}
			}
			if got := strings.Join(writes, ", "); got != c.writes {
				t.Errorf("wrote %s, want %s", got, c.writes)
			}
		})
	}
}

func TestPlan_EachNewEditIsCorrectedAtOnce(t *testing.T) {
	p, source := New(policy, Traits{Overlay: true}), holding(original(1))
	for second := 0; second < 8; second += 2 {
		for _, c := range expect(t, p, second, source, holding(original(1, marked, heavier)), "correct A1, renew 1").Changes {
			p.Wrote(at(second), c)
		}
		if got := expect(t, p, second+1, source, holding(mirror(1)), "renew 1"); len(got.Failing) > 0 {
			t.Errorf("failing: %v", got.Failing)
		}
	}
}

func TestFromRollcall_AMarkInAnOverrideMakesNoMirror(t *testing.T) {
	values := apiv1.Values{Metadata: map[string]string{registry.KeyMirror: "nacos"}}
	for want, registered := range map[string]*apiv1.Values{"": {}, "nacos": &values} {
		if got := FromRollcall(apiv1.Instance{Values: values, Registered: registered}).Source(); got != want {
			t.Errorf("registered with %v: source %q", registered, got)
		}
	}
}

func TestOffered_ProtectsOnlyAboveZero(t *testing.T) {
	for _, c := range []struct {
		all       list
		threshold float64
		serving   int
	}{
		{list{original(1, unhealthy)}, 0, 0},
		{list{original(1, unhealthy), original(2), original(3, disabled)}, 0.5, 2},
		{list{original(1, unhealthy), original(2), original(3, disabled)}, 0.4, 1},
	} {
		if got := slices.DeleteFunc(Offered(c.all, c.threshold), func(in Instance) bool { return !in.Serving() }); len(got) != c.serving {
			t.Errorf("threshold %v: %v", c.threshold, got)
		}
	}
}
