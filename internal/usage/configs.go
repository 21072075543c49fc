package usage

import (
	"iter"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry/command"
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
}

// ConfigDemand is the Demand of a write that has a plan at a feature level.
func ConfigDemand(w config.Write, plan []config.Replacement, level uint32) (d Demand) {
	trims := level >= command.LevelHistory
	changes, asks := make(map[config.Key]config.Replacement, len(plan)), make(map[config.Key]bool)
	for _, r := range plan {
		changes[r.Key] = r
	}
	for i := range w.Ops {
		if op := &w.Ops[i]; op.Action == config.Put && !alwaysTaken(op, changes[op.Key], trims) {
			asks[op.Key] = true
		}
	}
	d.ConfigNeeds = make(map[string]int64)
	for _, r := range plan {
		growth := r.After.Weight().Minus(r.Before.Weight())
		d.Other += growth.Total()
		needs := growth.Total()
		if trims {
			needs = growth.Needed()
		}
		if asks[r.Key] || needs < 0 {
			d.ConfigNeeds[r.Key.Namespace] += needs
		}
	}
	return d
}

// alwaysTaken reports whether a Put returns to a stored version, or makes its content no larger. The
// latter needs a history that gives way.
func alwaysTaken(op *config.Op, r config.Replacement, trims bool) bool {
	next, present := r.After.Content(op.Gray.Name), r.Before.Content(op.Gray.Name)
	switch {
	case op.Cause.Kind == config.RolledBack, next == nil:
		return true
	case r.Before == nil:
		return false
	case trims && present != nil && next.Size() <= present.Size():
		return true
	}
	return slices.ContainsFunc(r.Before.Versions, func(v *config.Version) bool {
		return v.MD5 == next.MD5 && v.Size() >= next.Size() && (v.Gray.Name == op.Gray.Name || op.Gray.Name == "")
	})
}
