package catalog

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// addressDrain drains an address in all services of a scope, or ends that.
type addressDrain struct {
	*cli.Session
	edit *edit
	// scope has an IP and no service.
	scope apiv1.InstanceKey
}

// drainResult is what happened to one instance.
type drainResult struct {
	apiv1.InstanceKey
	Changed bool `json:"changed"`
	// Disabled says that consumers still do not get the instance after its drain has ended.
	Disabled bool `json:"stillDisabled,omitempty"`
	// Kept says that somebody has drained it separately, and that this stays.
	Kept  bool   `json:"drainedSeparately,omitempty"`
	Error string `json:"error,omitempty"`
	// Wait is that of its service.
	Wait *apiv1.Rollout `json:"wait,omitempty"`

	text string
	err  error
}

func (d addressDrain) run(ctx context.Context, undoing bool) error {
	if err := d.edit.checkLimit(d.Session, undoing); err != nil {
		return err
	}
	instances, err := listInstances(ctx, d.Session, api.InstanceQuery(d.scope))
	if err == nil && !undoing {
		noteMirrors(ctx, d.Session, mayServeElsewhere(instances)...)
	}
	if err != nil {
		return err
	}
	intended := d.changesOf(instances, undoing)
	if d.edit.dryRun && len(instances) == 0 {
		return d.nothingThere(ctx)
	} else if d.edit.dryRun {
		if !undoing {
			_ = d.warnIfBorrowed(ctx) // a plan only warns
		}
		return intended.print(ctx, d.Session)
	}
	plan, err := intended.review(ctx, d.Session)
	if err != nil {
		return err
	}
	var results []drainResult
	if undoing {
		results, err = d.undo(ctx, instances)
	} else {
		results, err = d.drain(ctx, plan, instances)
	}
	if err != nil {
		return err
	}
	if len(results) == 0 {
		return d.nothingThere(ctx)
	}
	err = d.report(results)
	if !undoing && slices.ContainsFunc(results, func(r drainResult) bool { return r.err == nil }) {
		d.edit.noteEnd(d.Session)
	}
	if err != nil {
		return err
	}
	keys := make([]apiv1.InstanceKey, len(results))
	for i, r := range results {
		keys[i] = r.InstanceKey
	}
	if undoing {
		return await(ctx, d.Session, plan, undrain{host: true}, keys...)
	}
	return d.awaitDrain(ctx, plan, keys, servedBehindLink(d.Session, instances))
}

// awaitDrain also fails if the address gets calls that the drain cannot stop, because a pipeline would stop the host next.
func (d addressDrain) awaitDrain(ctx context.Context, plan *plans.Plan, keys []apiv1.InstanceKey, mirrored bool) error {
	borrowed := d.warnIfBorrowed(ctx)
	err := await(ctx, d.Session, plan, removal{}, keys...)
	switch _, waits := d.Wait(); {
	case err != nil || !waits:
		return err
	case borrowed != nil:
		return cli.Exitf(cli.ExitDiffers, "the namespace's own instances are drained, but its consumers may still call the address: %v", borrowed)
	case mirrored && d.scope.Namespace == "":
		return cli.Exitf(cli.ExitDiffers, "the address is drained in this cluster, but it is registered in a linked one, whose consumers may still call it: "+
			"drain it there, or pass --ignore links")
	}
	return nil
}

func (d addressDrain) warnIfBorrowed(ctx context.Context) error {
	err := unlessBorrowed(ctx, d.Session, d.scope)
	if err != nil {
		d.Note("Warning: the address may still get calls from this namespace: %v", err)
	}
	return err
}

func (d addressDrain) nothingThere(ctx context.Context) error {
	if err := unlessBorrowed(ctx, d.Session, d.scope); err != nil {
		return err
	}
	where := ""
	if strings.Contains(d.scope.IP, "/") {
		where = "; --inside drains a network"
	} else if d.scope.Namespace != "" {
		where = " in namespace " + d.scope.Namespace + "; -A looks in all namespaces"
	}
	return cli.Exitf(cli.ExitNotFound, "no instance at %s that you may read%s", address(d.scope.IP, d.scope.Port), where)
}

func (d addressDrain) drain(ctx context.Context, plan *plans.Plan, instances []apiv1.Instance) (results []drainResult, err error) {
	noteCopies(d.Session, instances...)
	if err := d.confirm(plan, instances); err != nil {
		return nil, err
	}
	for _, in := range instances {
		results = append(results, d.send(ctx, http.MethodPut, overrideOf(in)))
	}
	return results, nil
}

func drained(o apiv1.Override) bool { return o.Enabled != nil && !*o.Enabled }

// confirm asks once, before any change, if the drain has effects beyond its instances.
func (d addressDrain) confirm(plan *plans.Plan, instances []apiv1.Instance) error {
	asks := plan.NeedsConsent()
	for _, in := range instances {
		warning := d.edit.limitWarning(overrideOf(in).OverrideValues)
		if warning != "" && plan.OneLimit && !drained(overrideOf(in)) {
			d.Note("%s in namespace %s: %s", instanceName(in.InstanceKey), in.Namespace, warning)
			asks = true
		}
	}
	if !asks {
		return nil
	}
	return d.Confirm("Go on?")
}

// undo also ends the drains that have outlived their instances.
func (d addressDrain) undo(ctx context.Context, instances []apiv1.Instance) (results []drainResult, err error) {
	overrides, err := overridesAt(ctx, d.Session, d.scope)
	if err != nil {
		return nil, err
	}
	overrides = slices.DeleteFunc(overrides, func(o apiv1.Override) bool { return !drained(o) })
	ended := map[apiv1.InstanceKey]bool{}
	for _, o := range overrides {
		results, ended[o.InstanceKey] = append(results, d.send(ctx, http.MethodDelete, o)), true
	}
	for _, in := range instances {
		if !ended[in.InstanceKey] {
			results = append(results, drainResult{InstanceKey: in.InstanceKey, text: "was not drained"})
		}
	}
	d.markDisabled(ctx, results)
	return sortByInstance(results, func(r drainResult) apiv1.InstanceKey { return r.InstanceKey }), nil
}

// markDisabled marks the instances that something other than an override keeps out of traffic.
func (d addressDrain) markDisabled(ctx context.Context, results []drainResult) {
	filter := api.InstanceQuery(d.scope)
	filter.Set("health", "disabled")
	disabled, err := listInstances(ctx, d.Session, filter)
	if err != nil {
		d.Note("Cannot tell whether the instances take traffic again: %v", err)
	}
	for i := range results {
		r := &results[i]
		at := slices.IndexFunc(disabled, func(in apiv1.Instance) bool { return in.InstanceKey == r.InstanceKey })
		switch {
		case r.err != nil, r.Kept, at < 0:
		case len(disabled[at].HeldBy) > 0:
			r.Disabled, r.err = true, unlessHeld(disabled[at])
			r.Error, r.text = r.err.Error(), r.text+"; "+disabledBy(disabled[at])
		default:
			r.Disabled, r.text = true, r.text+"; still disabled by its registration or an update through the Nacos API"
		}
	}
}

func (d addressDrain) send(ctx context.Context, method string, old apiv1.Override) drainResult {
	r, err := sendDrain(ctx, d.Session, method, old, d.edit.limit, true)
	if err != nil {
		return drainResult{InstanceKey: old.InstanceKey, Error: err.Error(), text: "failed: " + err.Error(), err: err}
	}
	out, now := drainResult{InstanceKey: old.InstanceKey, Changed: r.Changed}, cmp.Or(r.Override, &old)
	switch r.Outcome {
	case apiv1.Drained:
		out.text = "drained"
	case apiv1.AlreadyDrained:
		out.text = "already drained" + termsOf(now)
	case apiv1.DrainKept:
		out.Kept, out.Disabled, out.text = true, true, "stays: drained separately"+termsOf(now)
	case apiv1.DrainEnded:
		out.text = "drain ended"
	default:
		out.text = "was not drained"
	}
	return out
}

// termsOf follows "drained".
func termsOf(o *apiv1.Override) (text string) {
	if o.Author != "" {
		text = " by " + o.Author
	}
	if text += remaining(o.Until); o.Reason != "" {
		text += " (" + o.Reason + ")"
	}
	return text
}

// report prints every result, and fails if one is a failure.
func (d addressDrain) report(results []drainResult) error {
	err := within(d.scope.ServiceKey, cli.Listing[drainResult]{
		Header: []any{"ADDRESS", "CLUSTER", "RESULT"},
		Row:    func(r drainResult) []any { return []any{address(r.IP, r.Port), r.Cluster, r.text} },
	}, func(r drainResult) apiv1.ServiceKey { return r.ServiceKey }).Print(d.Session, results)
	var all tally
	for _, r := range results {
		all.add(r.Changed, r.err)
	}
	return cmp.Or(all.failure("instances"), err)
}
