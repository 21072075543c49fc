package configs

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// planPieces joins the plans of as many requests as some entries take.
func (s session) planPieces(ctx context.Context, entries []entry) (all apiv1.ConfigPlan, err error) {
	progress := s.Progress("planning").Of(len(entries), "configuration")
	defer progress.End()
	for _, piece := range config.Split(entries, entry.load, config.Load{}) {
		changes := changesOf(piece)
		plan, err := s.plan(ctx, changes...)
		if err != nil {
			return all, err
		}
		all.Steps = append(all.Steps, plan.Steps...)
		join(&all, plan)
		if err := s.countRest(ctx, &all, changes, plan.Steps); err != nil {
			return all, err
		}
		progress.Add(len(piece))
	}
	return all, nil
}

// countRest plans again the changes whose listeners a node had no time to count, while --strict has found no stop.
func (s session) countRest(ctx context.Context, all *apiv1.ConfigPlan, changes []apiv1.ConfigChange, steps []apiv1.ConfigStep) error {
	for s.given("strict") && len(s.Unmet(s.stopsOf(*all))) == 0 {
		var rest []apiv1.ConfigChange
		for i, step := range steps {
			if step.Listeners == nil && !step.Hidden && !isLeftOut(step) {
				rest = append(rest, changes[i])
			}
		}
		if len(rest) == 0 || len(rest) == len(changes) {
			break
		}
		plan, err := s.plan(ctx, rest...)
		if err != nil {
			return err
		}
		plan.Errors = nil // the first plan has them
		join(all, plan)
		changes, steps = rest, plan.Steps
	}
	return nil
}

func isLeftOut(step apiv1.ConfigStep) bool {
	return !step.Changes() && step.Outcome != apiv1.StepUnchanged
}

// join adds all of a plan but its steps and questions.
func join(all *apiv1.ConfigPlan, plan apiv1.ConfigPlan) {
	for _, t := range plan.Namespaces {
		if !slices.ContainsFunc(all.Namespaces, func(known apiv1.ConfigTarget) bool { return known.ID == t.ID }) {
			all.Namespaces = append(all.Namespaces, t)
		}
	}
	all.Unanswered = union(all.Unanswered, plan.Unanswered)
	all.Stops = union(all.Stops, plan.Stops)
	all.StrictStops = union(all.StrictStops, plan.StrictStops)
	all.WaitStops = union(all.WaitStops, plan.WaitStops)
	all.Errors = append(all.Errors, plan.Errors...)
}

// union appends what a list does not have yet.
func union[T comparable](list, more []T) []T {
	known := make(map[T]bool, len(list))
	for _, item := range list {
		known[item] = true
	}
	return append(list, slices.DeleteFunc(slices.Clone(more), func(item T) bool { return known[item] })...)
}
