package traffic

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// standingDrain sets or ends the rule of one selector, in one namespace or in each.
type standingDrain struct {
	*cli.Session
	edit *edit
	// selector has no namespace with -A.
	selector standing.Selector
	undoing  bool
}

// standingResult is what happened in one namespace.
type standingResult struct {
	apiv1.StandingDrainResult
	Error string         `json:"error,omitempty"`
	Wait  *apiv1.Rollout `json:"wait,omitempty"`

	err error
}

func (d standingDrain) run(ctx context.Context) error {
	if err := d.edit.checkLimit(d.Session, d.undoing); err != nil {
		return err
	}
	namespaces, err := d.namespaces(ctx)
	if err != nil {
		return err
	}
	var plan standingPlan
	if d.edit.dryRun || !d.undoing {
		plan, err = d.plan(ctx, namespaces)
		if err != nil {
			return err
		}
		noteMirrors(ctx, d.Session, namespacesOf(plan.DrainPlan)...)
	}
	judged, err := d.judge(ctx, namespaces, &plan)
	if err != nil {
		return err
	}
	if d.edit.dryRun {
		return d.printPlan(plan, judged)
	}
	if err := d.confirm(plan, judged); err != nil {
		return err
	}
	results := make([]standingResult, len(namespaces))
	for i, namespace := range namespaces {
		results[i] = d.send(ctx, namespace, plan.presentIn(namespace))
	}
	if d.undoing && !slices.ContainsFunc(results, func(r standingResult) bool { return r.Changed || r.err != nil }) {
		if err := d.unlessMistyped(ctx); err != nil {
			return err
		}
	}
	if err := d.report(results); err != nil {
		return err
	}
	if err := d.await(ctx, judged, results); err != nil {
		return err
	}
	return d.unlessServedElsewhere(ctx, plan)
}

func (d standingDrain) in(namespace string) apiv1.DrainSelector {
	return apiv1.DrainSelector{Namespace: namespace, Group: d.selector.Group, Service: d.selector.Service, Select: d.selector.Terms}
}

// readQuery is that of a plan or a wait.
func (d standingDrain) readQuery(namespace string) url.Values {
	query := api.SelectorQuery(d.in(namespace))
	query.Set("end", strconv.FormatBool(d.undoing))
	return query
}

// namespaces are those to change. With -A they include one that has the rule, but has lost its last service since.
func (d standingDrain) namespaces(ctx context.Context) (ids []string, err error) {
	if d.selector.Namespace != "" {
		return []string{d.selector.Namespace}, nil
	}
	rules, err := d.API.StandingDrains(ctx, apiv1.ServiceKey{})
	for _, r := range rules {
		if r.Name == d.selector.String() {
			ids = append(ids, r.Namespace)
		}
	}
	if err != nil || d.undoing && len(ids) > 0 {
		return ids, err
	}
	existing, err := api.List[apiv1.Namespace](ctx, d.API, api.Path("namespaces"), nil)
	for _, n := range existing {
		if n.Mirror == nil || d.selector.Terms[0] != standing.All { // a drain of everything is how a site fails over to its mirrors
			ids = append(ids, n.ID)
		} else {
			ids = slices.DeleteFunc(ids, func(id string) bool { return id == n.ID })
		}
	}
	if err == nil && len(ids) == 0 {
		err = cli.Exitf(cli.ExitDenied, "you may read no namespace: name one with --namespace")
	}
	return slices.Compact(slices.Sorted(slices.Values(ids))), err
}

func (d standingDrain) send(ctx context.Context, namespace string, present apiv1.StandingDrain) (out standingResult) {
	out.DrainSelector, out.Name = d.in(namespace), d.selector.String()
	r := api.Request{Method: http.MethodDelete, Path: api.Path("standing-drain"), Query: api.SelectorQuery(out.DrainSelector)}
	r.Query.Set("reason", cmp.Or(d.Reason(), present.Reason))
	if !d.undoing {
		r.IfTag = api.Unchanged(present.Name != "", present.Tag)
		r.Method, r.Body = http.MethodPut, apiv1.DrainSpec{For: apiv1.Duration(d.edit.limit)}
	}
	out.err = d.API.Do(ctx, r, &out.StandingDrainResult)
	if api.IsOutdated(out.err) && present.Name == "" {
		if equal, found := d.setMeanwhile(ctx, out.StandingDrain); found {
			return d.send(ctx, namespace, equal)
		}
	}
	if out.err != nil {
		out.Error = out.err.Error()
	}
	return out
}

// setMeanwhile finds the rule that another run of the same command has just set. This run would not shorten it.
func (d standingDrain) setMeanwhile(ctx context.Context, wanted apiv1.StandingDrain) (apiv1.StandingDrain, bool) {
	rules, _ := d.API.StandingDrains(ctx, apiv1.ServiceKey{Namespace: wanted.Namespace}) // without them, the conflict is reported
	for _, r := range rules {
		lastsAsLong := d.edit.limit == 0 || !r.Until.IsZero() && time.Until(r.Until) <= d.edit.limit
		if r.Name == wanted.Name && r.Reason == d.Reason() && lastsAsLong {
			return r.StandingDrain, true
		}
	}
	return apiv1.StandingDrain{}, false
}

// unlessMistyped fails an undo that has ended nothing while there is a rule that may be meant: one in the same namespace, or with the same terms.
func (d standingDrain) unlessMistyped(ctx context.Context) error {
	rules, err := d.API.StandingDrains(ctx, apiv1.ServiceKey{})
	rules = slices.DeleteFunc(rules, func(r apiv1.CountedDrain) bool {
		return r.Namespace != cmp.Or(d.selector.Namespace, r.Namespace) && !slices.Equal(r.Select, d.selector.Terms)
	})
	if err != nil || len(rules) == 0 {
		return err
	}
	names := make([]string, len(rules))
	for i, r := range rules {
		names[i] = output.Escape("namespace " + r.Namespace + ": " + inspect.RuleLabels(r.StandingDrain))
	}
	where := "any namespace"
	if d.selector.Namespace != "" {
		where = "namespace " + d.selector.Namespace
	}
	return cli.Exitf(cli.ExitNotFound, "there is no standing drain %s in %s; it may have expired. --undo needs the same selector, group and service as one of these:\n  %s",
		&d.selector, where, cli.SomeOf(names, len(names), "\n  "))
}

func (r standingResult) text() string {
	text := "no such drain (no change)"
	switch {
	case r.err != nil:
		return "failed: " + r.Error
	case r.Outcome == apiv1.Drained:
		return "drained" + inspect.Remaining(r.Until) + unchanged(r.Result)
	case r.Outcome == apiv1.DrainEnded:
		text = "drain ended"
	}
	if r.Disabled > 0 {
		text += fmt.Sprintf("; %d still disabled", r.Disabled)
	}
	if len(r.HeldBy) > 0 {
		text += ", see the standing drain " + inspect.RuleLabels(r.HeldBy...)
	}
	return text
}

// report prints every result, and fails if one is a failure.
func (d standingDrain) report(results []standingResult) error {
	if len(results) == 1 && results[0].err != nil {
		return results[0].err
	}
	err := cli.Listing[standingResult]{
		Header: []any{"NAMESPACE", "STANDING DRAIN", "INSTANCES", "SERVICES", "RESULT"},
		Row:    func(r standingResult) []any { return []any{r.Namespace, r.Name, r.Instances, r.Services, r.text()} },
	}.Print(d.Session, results)
	var all tally
	for _, r := range results {
		all.add(r.Changed, r.err)
	}
	if all.failed == 0 && !d.undoing && d.Format == output.Table {
		d.Note("It also excludes instances that start or restart later. The same selector with --undo ends it.")
	}
	return cmp.Or(all.failure("namespaces"), err)
}

// await does what --wait asks for.
func (d standingDrain) await(ctx context.Context, plan *plans.Plan, results []standingResult) error {
	w, wanted := newWait(d.Session, plan)
	if !wanted {
		return nil
	}
	rollouts := make([]apiv1.Rollout, len(results))
	for i, r := range results {
		rollouts[i] = apiv1.Rollout{ServiceKey: apiv1.ServiceKey{Namespace: r.Namespace}, Revision: r.Index, Behind: []apiv1.Subscriber{}}
		results[i].Wait = &rollouts[i]
	}
	err := api.Each(ctx, results, func(ctx context.Context, _ int, r standingResult) error {
		query := d.readQuery(r.Namespace)
		query["ignore"] = ignored(d.Session)
		return w.follow(ctx, r.Wait, api.Path("standing-drain", "wait"), query)
	})
	if err == nil {
		err = d.verify(ctx, results)
	}
	dropUnmatched(rollouts)
	return w.finish(ctx, rollouts, err)
}

// dropUnmatched removes the warnings of namespaces in which the selector matches nothing, if it matches in another. With -A that is
// ordinary: a site's network has no instance in the mirror of the other site.
func dropUnmatched(rollouts []apiv1.Rollout) {
	matched := func(r apiv1.Rollout) bool { return !slices.Contains(r.Warnings, apiv1.MatchesNothing) }
	if !slices.ContainsFunc(rollouts, matched) {
		return
	}
	for i, r := range rollouts {
		if !matched(r) { // the other cluster of a link repeats the warning
			rollouts[i].Warnings = slices.DeleteFunc(r.Warnings, func(text string) bool { return strings.HasSuffix(text, apiv1.MatchesNothing) })
		}
	}
}

// verify fails the wait of a namespace whose rule has changed while the command waited, for that namespace or another.
func (d standingDrain) verify(ctx context.Context, results []standingResult) error {
	rules, err := d.API.StandingDrains(ctx, apiv1.ServiceKey{Namespace: d.selector.Namespace})
	if err != nil {
		return err
	}
	for _, r := range results {
		inForce := slices.ContainsFunc(rules, func(now apiv1.CountedDrain) bool {
			return now.Namespace == r.Namespace && now.Name == r.Name && (d.undoing || now.Since.Equal(r.Since))
		})
		if inForce == d.undoing {
			why := fmt.Sprintf("the standing drain %s of namespace %s has ended or was set again during the propagation check", r.Name, r.Namespace)
			waits.Require(r.Wait, waits.Refuted(why))
		}
	}
	return nil
}
