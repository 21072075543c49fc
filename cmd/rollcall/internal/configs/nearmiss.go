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
	for _, step := range unheard[:min(len(unheard), maxNamed)] {
		k := step.ConfigKey
		if _, listed := neighbours[k.Namespace]; !listed {
			neighbours[k.Namespace] = list("namespace", k.Namespace)
		}
		var elsewhere []apiv1.ConfigSummary
		if step.Replaces == nil { // each stage of an application has the same keys, and some stages are idle
			elsewhere = list("search", config.Stem(k.DataID))
		}
		for _, other := range similarKeys(k, neighbours[k.Namespace], elsewhere) {
			r, err := s.rollout(ctx, other, 1)
			if err == nil && r.Total > 0 {
				s.Note("Warning: no client listens to %s, but the similar %s in namespace %s has %s. Did you mean that one?",
					name(k), name(other), other.Namespace, output.Count(r.Total, "listener"))
				break
			}
		}
	}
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
