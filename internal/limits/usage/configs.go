package usage

import (
	"iter"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// historyPercent is the share of the state budget that the histories of all configurations may take.
const historyPercent = 15

// HistoryShare is that share of a budget, in bytes.
func HistoryShare(budget int64) int64 { return budget / 100 * historyPercent }

// ConfigWeights is what configurations hold; *config.Store is one.
type ConfigWeights interface {
	// Weight is that of a namespace, or for "" of the cluster.
	Weight(namespace string) config.Weight
	Weights() iter.Seq2[string, config.Weight]
	// Purgeable is what deleted keys hold beside their spare versions.
	Purgeable(namespace string) int64
}

// ConfigDemand is the Demand of a write that has a plan at a feature level.
func ConfigDemand(w config.Write, plan []config.Replacement, level uint32) (d Demand) {
	changes, asks := make(map[config.Key]config.Replacement, len(plan)), make(map[config.Key]bool)
	for _, r := range plan {
		changes[r.Key] = r
	}
	for i := range w.Ops {
		if op := &w.Ops[i]; op.Action == config.Put && !alwaysTaken(op, changes[op.Key].Before, level) {
			asks[op.Key] = true
		}
	}
	d.ConfigNeeds = make(map[string]int64)
	for _, r := range plan {
		growth := r.After.Weight().Minus(r.Before.Weight())
		adds, needs := growth.Total(), growth.Needed()
		if level < command.LevelHistory {
			adds = r.After.Unshared() - r.Before.Unshared()
			needs = adds
		}
		if d.Other += adds; r.Before != nil && !r.Before.Live() {
			if d.Revives == nil {
				d.Revives = make(map[string]int64)
			}
			d.Revives[""] += r.Before.Weight().Needed()
			d.Revives[r.Key.Namespace] += r.Before.Weight().Needed()
		}
		if asks[r.Key] || needs < 0 {
			d.ConfigNeeds[r.Key.Namespace] += needs
		}
	}
	return d
}

// alwaysTaken reports whether a Put returns to a version that was stored before its write, or makes its
// content no larger. Both need shared texts and a history that gives way.
func alwaysTaken(op *config.Op, before *config.Config, level uint32) bool {
	switch {
	case op.Cause.Kind == config.RolledBack:
		return true
	case before == nil || level < command.LevelHistory:
		return false
	}
	present := before.Content(op.Gray.Name)
	size := op.SizeOver(present)
	return present != nil && size <= present.Size() || slices.ContainsFunc(before.Versions, func(v *config.Version) bool {
		return v.Content == op.Content && v.Size() >= size && (v.Gray.Name == op.Gray.Name || op.Gray.Name == "")
	})
}
