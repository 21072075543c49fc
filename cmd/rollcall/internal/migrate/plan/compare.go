package plan

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// weightTolerance is relative; r-nacos keeps weights in 32 bits.
const weightTolerance = 1e-6

// bridgeKeys are the metadata keys in which a mirror may differ from its original.
var bridgeKeys = []string{
	registry.KeyMirror, keyDigest, registry.KeyBeatInterval, registry.KeyBeatTimeout, registry.KeyDeleteTimeout,
}

// Difference is one way in which the consumers of two registries see an instance differently.
type Difference struct {
	apiv1.InstanceKey
	// Field is "state", "weight" or "metadata.KEY".
	Field    string `json:"field"`
	Nacos    string `json:"nacos"`
	Rollcall string `json:"rollcall"`
}

// Offered returns the list that a consumer gets of a service with a protect threshold. It is the rule of
// Nacos 2 for thresholds above 0; at 0, releases and protocols disagree about a service that is all down.
func Offered(all []Instance, threshold float64) []Instance {
	offered := slices.DeleteFunc(slices.Clone(all), func(in Instance) bool { return !in.Enabled })
	healthy := len(slices.DeleteFunc(slices.Clone(offered), func(in Instance) bool { return !in.Healthy }))
	if threshold > 0 && float32(healthy)/float32(len(offered)) <= float32(threshold) {
		for i := range offered {
			offered[i].Healthy = true
		}
	}
	return offered
}

// Compare returns the differences between two lists, sorted by instance. It ignores the marks
// of mirrors, and instances that get no traffic on either side.
func Compare(nacos, rollcall []Instance) (found []Difference) {
	pairs := map[apiv1.InstanceKey][2][]Instance{}
	for side, list := range [][]Instance{nacos, rollcall} {
		for _, in := range list {
			pair := pairs[in.InstanceKey]
			pair[side] = append(pair[side], in)
			pairs[in.InstanceKey] = pair
		}
	}
	for _, key := range slices.SortedFunc(maps.Keys(pairs), CompareKeys) {
		left, right := pairs[key][0], pairs[key][1]
		switch {
		case !slices.ContainsFunc(slices.Concat(left, right), Instance.Serving):
		case state(left) != state(right):
			found = append(found, Difference{key, "state", state(left), state(right)})
		default:
			found = append(found, compareValues(left[0], right[0])...)
		}
	}
	return found
}

func state(entries []Instance) string {
	switch {
	case len(entries) == 0:
		return "absent"
	case len(entries) > 1:
		return fmt.Sprintf("listed %d times", len(entries))
	case !entries[0].Enabled:
		return "disabled"
	case !entries[0].Healthy:
		return "unhealthy"
	}
	return "healthy"
}

func compareValues(a, b Instance) (found []Difference) {
	if math.Abs(a.Weight-b.Weight) > weightTolerance*a.Weight {
		found = append(found, Difference{a.InstanceKey, "weight", fmt.Sprint(a.Weight), fmt.Sprint(b.Weight)})
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a.Metadata)), maps.Keys(b.Metadata))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		left, right := metadataValue(a, key), metadataValue(b, key)
		if left != right && !slices.Contains(bridgeKeys, key) {
			found = append(found, Difference{a.InstanceKey, "metadata." + key, left, right})
		}
	}
	return found
}

func metadataValue(in Instance, key string) string {
	value, found := in.Metadata[key]
	if !found {
		return "(none)"
	}
	return cmp.Or(value, "(empty)")
}
