package configs

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// single is one change, on its way from the plan to the listeners.
type single struct {
	session
	change  apiv1.ConfigChange
	planned apiv1.ConfigPlan
	// told says that the plan has been printed.
	told bool
	// proposal is set by run, in place of its result, if --draft is given.
	proposal proposal
}

func addDryRun(cmd *cobra.Command) {
	cmd.Flags().Bool("dry-run", false, "check everything and print the plan only")
}

func (s session) prepare(ctx context.Context, c apiv1.ConfigChange) (*single, error) {
	o := &single{session: s, change: c}
	return o, o.plan(ctx)
}

func (o *single) plan(ctx context.Context) (err error) {
	o.planned, err = o.session.plan(ctx, o.change)
	return err
}

func (o *single) step() apiv1.ConfigStep { return o.planned.Steps[0] }

// tell prints the plan before a question.
func (o *single) tell() {
	if !o.told {
		o.noteOne(o.planned)
	}
	o.told = true
}

func (o *single) planAgain(ctx context.Context) (apiv1.ConfigPlan, error) {
	return o.session.plan(ctx, o.change)
}

// check obeys the plan's errors and stops. A refused change has none: its commit says why.
func (o *single) check(ctx context.Context) error {
	if errs := errorsOf(o.planned); len(errs) > 0 {
		return withForceAdvice(errors.Join(errs...))
	}
	return o.pass(ctx, o, o.planned)
}

// rehearse is the end of a dry run.
func (o *single) rehearse() error {
	step := o.step()
	if step.Error != nil {
		return withForceAdvice(refusalOf(step))
	}
	o.tell()
	source := ""
	if step.Source != nil {
		source = fmt.Sprint(" with the content of revision ", step.Source.Revision)
	}
	if step.Gray != nil && step.Action == apiv1.ConfigPublish {
		source = " as gray content " + step.Gray.Name
	}
	return o.Done(o.planned, "Planned: %s %s%s. Nothing was changed.", name(step.ConfigKey), step.Outcome, source)
}

// pin binds the change to the other contents that its plan rests on, and to the revision that the user was shown.
func (o *single) pin() {
	step := o.step()
	o.change.AsOf = step.AsOf
	if o.told && o.change.IfRevision == nil && !step.Hidden && step.Error == nil {
		o.change.IfRevision = revisionOf(step.Replaces)
	}
}

// run commits the change. The result has what the node did, and the listeners that the plan counted.
func (o *single) run(ctx context.Context) (_ apiv1.ConfigResult, err error) {
	o.pin()
	if o.given("draft") {
		o.proposal, err = o.propose(ctx, o.change)
		return apiv1.ConfigResult{}, err
	}
	result, err := o.commit(ctx, o.change)
	if planned := o.step(); err == nil && len(result.Steps) == 1 && planned.Listeners != nil {
		done := &result.Steps[0]
		done.Listeners, done.Warnings, result.Unanswered = planned.Listeners, planned.Warnings, o.planned.Unanswered
		done.Canaries = planned.Canaries
		result.Consent, result.WaitStops, result.Lost = o.planned.Consent, o.planned.WaitStops, o.planned.Lost
		if done.Gray != nil {
			done.Stays = planned.Stays
		}
		for i := range done.Stays {
			for _, counted := range planned.Stays {
				if counted.Name == done.Stays[i].Name {
					done.Stays[i].Listeners = counted.Listeners
					done.Stays[i].Outdated = counted.Outdated
				}
			}
		}
	}
	return result, err
}

// publish carries out a change that makes one content. verb begins its result.
func (o *single) publish(ctx context.Context, gray *apiv1.ConfigGray, verb string) error {
	if err := o.check(ctx); err != nil {
		return err
	}
	if o.given("dry-run") {
		return o.rehearse()
	}
	result, err := o.run(ctx)
	if err != nil {
		return err
	}
	return o.published(ctx, gray, result, verb)
}

// published reports a write that made one content, and then waits if asked to.
func (o *single) published(ctx context.Context, gray *apiv1.ConfigGray, result apiv1.ConfigResult, verb string) error {
	if o.given("draft") {
		return o.reportDraft(ctx)
	}
	k, format, whom := keyOf(o.change), "%s %s%s: revision %d", ""
	if gray != nil {
		whom = " as gray content " + gray.Name + " (" + audience(*gray) + ")"
	}
	if !result.Changed {
		format += " (no change)"
	}
	if err := o.Done(result, format, verb, name(k), whom, result.Revisions[0]); err != nil {
		return err
	}
	if !o.told {
		o.noteOne(result.ConfigPlan)
	}
	o.noteMistakes(ctx, query(k))
	o.noteOtherGroups(ctx, result.Steps)
	if _, waits := o.Wait(); !waits || len(result.Steps) > 0 {
		return o.await(ctx, result.Steps...)
	}
	if err := o.plan(ctx); err != nil { // an edit that changed nothing has no step yet
		return err
	}
	return o.await(ctx, o.step())
}
