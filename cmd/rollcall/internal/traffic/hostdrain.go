package traffic

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// hostDrain drains an address in all services of a scope, or ends that.
type hostDrain struct {
	*cli.Session
	edit *edit
	// scope has an IP and no service.
	scope   apiv1.InstanceKey
	undoing bool
}

func (d hostDrain) run(ctx context.Context) error {
	if err := d.edit.checkLimit(d.Session, d.undoing); err != nil {
		return err
	}
	if d.undoing {
		return d.undo(ctx)
	}
	if err := d.checkOtherNamespaces(ctx); err != nil {
		return err
	}
	plan, err := d.plan(ctx)
	if err != nil {
		return err
	}
	if len(plan.Services) == 0 {
		return d.nothingThere(ctx)
	}
	mirrored, err := d.mirrored(ctx, plan)
	if err != nil {
		return err
	}
	noteMirrors(ctx, d.Session, mayServeElsewhere(mirrored)...)
	borrowed := d.warnIfBorrowed(ctx)
	if d.edit.dryRun {
		return printPlan(d.Session, plan)
	}
	if err := d.confirm(plan); err != nil {
		return err
	}
	items, err := d.change(ctx)
	if err != nil {
		return err
	}
	d.edit.noteEnd(d.Session)
	if err := d.unlessEndsEarly(items); err != nil {
		return err
	}
	plan.Undo = undoOf(items)
	err = d.await(ctx, plan, items)
	// A pipeline stops the host next, so the wait also fails if the address gets calls that this drain cannot stop.
	switch _, waits := d.Wait(); {
	case err != nil || !waits:
		return err
	case borrowed != nil:
		return cli.Exitf(cli.ExitDiffers, "the namespace's own instances are drained, but its consumers may still call the address: %v", borrowed)
	case d.scope.Namespace == "" && servedBehindLink(d.Session, mirrored):
		return cli.Exitf(cli.ExitDiffers, "the address is drained in this cluster, but it is registered in a linked one, whose consumers may still call it: "+
			"drain it there, or pass --ignore links")
	}
	return nil
}

func (d hostDrain) undo(ctx context.Context) error {
	plan, err := d.plan(ctx)
	switch {
	case err != nil && (d.edit.dryRun || plans.Guarded(d.Session)):
		return err
	case err != nil: // no repair waits for a plan
		plan = plans.From(d.Session, apiv1.DrainPlan{}, true)
	case d.edit.dryRun:
		return d.printUndo(ctx, plan)
	}
	if err := plan.Review(); err != nil {
		return err
	}
	items, err := d.change(ctx)
	if err != nil {
		return err
	}
	if err := d.await(ctx, plan, items); err != nil {
		return err
	}
	defeated := slices.DeleteFunc(slices.Clone(items), func(item apiv1.HostDrainItem) bool { return item.Disabled == "" || item.Outcome == apiv1.DrainKept })
	if len(defeated) > 0 {
		return cli.Exitf(cli.ExitDiffers, "the host's drain has ended, but it leaves %s disabled", output.Count(len(defeated), "instance"))
	}
	return d.unlessDrainedElsewhere(ctx)
}

// printUndo also succeeds if only drains are left, whose instances are in no plan.
func (d hostDrain) printUndo(ctx context.Context, plan *plans.Plan) error {
	overrides, err := overridesAt(ctx, d.Session, d.scope)
	switch {
	case err != nil:
		return err
	case len(plan.Services) == 0 && !slices.ContainsFunc(overrides, drained):
		return d.nothingThere(ctx)
	}
	return printPlan(d.Session, plan)
}

// unlessEndsEarly fails if an instance keeps a separate drain that ends before the host's. It would get calls during the work.
func (d hostDrain) unlessEndsEarly(items []apiv1.HostDrainItem) error {
	for _, item := range items {
		if isSeparate(item.Override) && !item.Override.Until.IsZero() && !endsBefore(d.edit.limit, *item.Override) {
			return cli.Exitf(cli.ExitDiffers, "%s in namespace %s has a drain of its own that ends earlier, so it would get calls again.\n"+
				"Prolong that with rollcall drain, or end it and repeat this command", output.Escape(inspect.InstanceName(item.InstanceKey)), item.Namespace)
		}
	}
	return nil
}

func isSeparate(o *apiv1.Override) bool { return o != nil && o.Drain != nil && !o.Drain.Host }

func (d hostDrain) plan(ctx context.Context) (*plans.Plan, error) {
	query := api.InstanceQuery(d.scope)
	if d.undoing {
		maps.Copy(query, api.Query("enabled", "own", "host", "true"))
	}
	if plans.Guarded(d.Session) {
		query.Set("consistency", "linearizable")
	}
	var response apiv1.DrainPlan
	err := d.API.Do(ctx, api.Request{Path: api.Path("drain", "plan"), Query: query, Hold: api.CensusHold}, &response)
	return plans.From(d.Session, response, d.undoing), err
}

func (d hostDrain) confirm(plan *plans.Plan) error {
	if err := plan.Review(); err != nil {
		return err
	}
	notePlannedCopies(d.Session, plan.DrainPlan)
	if !plan.Asks() {
		return nil
	}
	return d.Confirm("Go on?")
}

// change sends the one write, and prints its result.
func (d hostDrain) change(ctx context.Context) ([]apiv1.HostDrainItem, error) {
	r := api.Request{Method: http.MethodDelete, Path: api.Path("host", "drain"), Query: api.InstanceQuery(d.scope)}
	maps.Copy(r.Query, api.Query("reason", d.Reason()))
	if !d.undoing {
		r.Method, r.Body = http.MethodPut, apiv1.DrainSpec{For: apiv1.Duration(d.edit.limit)}
	}
	var result apiv1.HostDrainResult
	err := d.API.Do(ctx, r, &result)
	if api.IsNotFound(err) {
		result.Items, err = d.changeEach(ctx)
	}
	switch {
	case err != nil:
		return nil, err
	case len(result.Items) == 0:
		return nil, d.nothingThere(ctx)
	}
	return result.Items, d.report(result.Items)
}

// undoOf ends the drains that are not somebody else's, as far as one plan has room.
func undoOf(items []apiv1.HostDrainItem) (changes []apiv1.PlannedChange) {
	for _, item := range items {
		if !isSeparate(item.Override) && len(changes) < apiv1.MaxPlanChanges {
			changes = append(changes, plannedOverride(item.InstanceKey, apiv1.OverrideValues{}))
		}
	}
	return changes
}

// await does what --wait asks for.
func (d hostDrain) await(ctx context.Context, plan *plans.Plan, items []apiv1.HostDrainItem) error {
	w, wanted := newWait(d.Session, plan)
	if !wanted {
		return nil
	}
	query := api.InstanceQuery(d.scope)
	query.Set("ended", strconv.FormatBool(d.undoing))
	query["ignore"] = ignored(d.Session)
	rollouts := []apiv1.Rollout{{Behind: []apiv1.Subscriber{}}}
	last := &rollouts[0]
	err := w.follow(ctx, last, api.Path("host", "drain", "wait"), query)
	if api.IsNotFound(err) {
		return d.awaitEach(ctx, plan, items)
	}
	return w.finish(ctx, rollouts, err)
}

// mirrored lists the instances of a plan that are in mirrors.
func (d hostDrain) mirrored(ctx context.Context, plan *plans.Plan) (instances []apiv1.Instance, err error) {
	mirrors, err := inspect.MirrorsAmong(ctx, d.Session, namespacesOf(plan.DrainPlan)...)
	if err != nil {
		return nil, err
	}
	for _, id := range slices.Sorted(maps.Keys(mirrors)) {
		scope := d.scope
		scope.Namespace = id
		found, err := inspect.ListInstances(ctx, d.Session, api.InstanceQuery(scope))
		if err != nil {
			return nil, err
		}
		instances = append(instances, found...)
	}
	return instances, nil
}

func (d hostDrain) warnIfBorrowed(ctx context.Context) error {
	err := inspect.UnlessBorrowed(ctx, d.Session, d.scope)
	if err != nil {
		d.Note("Warning: the address may still get calls from this namespace: %v", err)
	}
	return err
}

func (d hostDrain) nothingThere(ctx context.Context) error {
	if err := inspect.UnlessBorrowed(ctx, d.Session, d.scope); err != nil {
		return err
	}
	where := ""
	if strings.Contains(d.scope.IP, "/") {
		where = "; --inside drains a network"
	} else if d.scope.Namespace != "" {
		where = " in namespace " + d.scope.Namespace + "; -A looks in all namespaces"
	}
	return cli.Exitf(cli.ExitNotFound, "no instance at %s that you may read%s", output.Escape(inspect.Address(d.scope.IP, d.scope.Port)), where)
}
