package configs

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
)

// noteNearMisses names, for the first of some keys without listeners, a similar one that has some. That is only advice, so
// a failure is ignored.
func (s session) noteNearMisses(ctx context.Context, unheard []apiv1.ConfigStep) {
	list := func(filter ...string) []apiv1.ConfigSummary {
		found, _ := api.List[apiv1.ConfigSummary](ctx, s.API, api.Path("configs"), api.Query(filter...))
		return found
	}
	neighbours := map[string][]apiv1.ConfigSummary{}
	unheard = unheard[:min(len(unheard), maxNamed)]
	similar := make([][]apiv1.ConfigKey, len(unheard))
	for i, step := range unheard {
		k := step.ConfigKey
		if _, listed := neighbours[k.Namespace]; !listed {
			neighbours[k.Namespace] = list("namespace", k.Namespace)
		}
		var elsewhere []apiv1.ConfigSummary
		if step.Replaces == nil { // each stage of an application has the same keys, and some stages are idle
			elsewhere = list("search", config.Stem(k.DataID))
		}
		similar[i] = similarKeys(k, neighbours[k.Namespace], elsewhere)
	}
	listeners := s.countListeners(ctx, slices.Concat(similar...))
	for i, step := range unheard {
		for _, other := range similar[i] {
			if n := listeners[other]; n > 0 {
				s.Note("Warning: no client listens to %s, but the similar %s in namespace %s has %s. Did you mean that one?",
					name(step.ConfigKey), name(other), other.Namespace, output.Count(n, "listener"))
				break
			}
		}
	}
}

// countListeners has 0 for a key that it cannot ask about.
func (s session) countListeners(ctx context.Context, keys []apiv1.ConfigKey) map[apiv1.ConfigKey]int {
	slices.SortFunc(keys, compareKeys)
	var steps []apiv1.ConfigStep
	for _, k := range slices.Compact(keys) {
		steps = append(steps, apiv1.ConfigStep{ConfigKey: k})
	}
	arrivals, _ := s.follow(ctx, steps, 0)
	counts := map[apiv1.ConfigKey]int{}
	for _, a := range arrivals {
		counts[a.step.ConfigKey] = a.rollout.Total
	}
	return counts
}

// similarKeys differ in case, extension, group or namespace, or within the namespace by one typing error. The closest come first.
func similarKeys(k apiv1.ConfigKey, neighbours, others []apiv1.ConfigSummary) []apiv1.ConfigKey {
	var alike, mistyped, elsewhere []apiv1.ConfigKey
	for _, c := range neighbours {
		switch {
		case c.ConfigKey == k:
		case config.Stem(c.DataID) == config.Stem(k.DataID):
			alike = append(alike, c.ConfigKey)
		case explain.Similar(config.Stem(c.DataID), config.Stem(k.DataID)), explain.Similar(c.DataID, k.DataID):
			mistyped = append(mistyped, c.ConfigKey)
		}
	}
	for _, c := range others {
		if c.Namespace != k.Namespace && config.Stem(c.DataID) == config.Stem(k.DataID) {
			elsewhere = append(elsewhere, c.ConfigKey)
		}
	}
	all := slices.Concat(alike, mistyped, elsewhere)
	return all[:min(len(all), maxNamed)]
}
