package traffic

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// standingPlan joins the plans of some namespaces.
type standingPlan struct {
	apiv1.DrainPlan
	Matched int                   `json:"matched"`
	Present []apiv1.StandingDrain `json:"present,omitempty"`
	// Unmatched are the terms that match nothing in any of them.
	Unmatched []apiv1.UnmatchedTerm `json:"unmatched,omitempty"`
	Partial   bool                  `json:"partial,omitempty"`
	Escapes   string                `json:"escapes,omitempty"`
}

// plan fails before any change if one namespace would refuse the rule.
func (d standingDrain) plan(ctx context.Context, namespaces []string) (all standingPlan, err error) {
	each := make([]apiv1.StandingDrainPlan, len(namespaces))
	err = api.Each(ctx, namespaces, func(ctx context.Context, i int, namespace string) error {
		query := d.readQuery(namespace)
		if len(namespaces) > 1 {
			query.Set("everywhere", "true")
		}
		return d.API.Do(ctx, api.Request{Path: api.Path("standing-drain", "plan"), Query: query}, &each[i])
	})
	all.Services, all.Unmatched = []apiv1.ServicePlan{}, each[0].Unmatched
	for i, p := range each {
		if p.ReadOnly && !d.edit.dryRun {
			return all, cli.Exitf(cli.ExitDenied, "you may not change all that this standing drain can cover in namespace %s, so nothing was changed: "+
				"narrow it to a namespace, a group or a service, or ask an administrator", namespaces[i])
		}
		all.add(p)
	}
	if len(each) == 1 {
		all.Judgement = each[0].Judgement
	}
	return all, err
}

// judge gives a plan the verdicts of all its steps together, unless it has them.
func (d standingDrain) judge(ctx context.Context, namespaces []string, plan *standingPlan) (*plans.Plan, error) {
	if plan.Verdicts == nil {
		together, err := plans.Ask(ctx, d.Session, apiv1.PlanRequest{Changes: d.steps(namespaces, d.undoing)}, d.undoing)
		if err != nil {
			return nil, err
		}
		plan.Judgement = together.Judgement
	}
	judged := plans.From(d.Session, plan.DrainPlan, d.undoing)
	if !d.undoing {
		judged.Undo = d.steps(namespaces, true)
	}
	return judged, nil
}

func (d standingDrain) steps(namespaces []string, end bool) (changes []apiv1.PlannedChange) {
	for _, namespace := range namespaces {
		changes = append(changes, apiv1.PlannedChange{StandingDrain: new(d.in(namespace)), Remove: end})
	}
	return changes
}

func (all *standingPlan) add(p apiv1.StandingDrainPlan) {
	union := func(a, b []string) []string { return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b)))) }
	all.Services, all.Incomplete = append(all.Services, p.Services...), union(all.Incomplete, p.Incomplete)
	all.Matched, all.Partial = all.Matched+p.Matched, all.Partial || p.Partial
	all.Escapes = cmp.Or(all.Escapes, p.Escapes)
	plans.AddSwitches(&all.ListSwitches, p.ListSwitches)
	if p.Present != nil {
		all.Present = append(all.Present, *p.Present)
	}
	var everywhere []apiv1.UnmatchedTerm
	for _, u := range all.Unmatched {
		if i := slices.IndexFunc(p.Unmatched, func(o apiv1.UnmatchedTerm) bool { return o.Term == u.Term }); i >= 0 {
			everywhere = append(everywhere, apiv1.UnmatchedTerm{Term: u.Term, Found: union(u.Found, p.Unmatched[i].Found)})
		}
	}
	all.Unmatched = everywhere
}

// onlyBorrowed reports whether all that the selector matches is borrowed. It holds nothing then, but is not mistyped.
func (all *standingPlan) onlyBorrowed() bool {
	return all.Matched == 0 && strings.HasSuffix(all.Escapes, apiv1.BorrowedEscapes)
}

// namespacesOf are those in which a plan selects something.
func namespacesOf(plan apiv1.DrainPlan) (ids []string) {
	for _, p := range plan.Services {
		ids = append(ids, p.Namespace)
	}
	return slices.Compact(ids)
}

// presentIn is the rule that a namespace has already, or the zero value.
func (all *standingPlan) presentIn(namespace string) apiv1.StandingDrain {
	if i := slices.IndexFunc(all.Present, func(r apiv1.StandingDrain) bool { return r.Namespace == namespace }); i >= 0 {
		return all.Present[i]
	}
	return apiv1.StandingDrain{}
}

// doubts are the signs that the command does something else than its user thinks.
func (d standingDrain) doubts(plan standingPlan) (doubts []string) {
	if d.undoing && len(plan.Present) == 0 {
		return []string{"There is no standing drain with this selector."}
	} else if d.undoing {
		return nil
	}
	for _, r := range plan.Present {
		if endsBefore(d.edit.limit, apiv1.Override{OverrideValues: apiv1.OverrideValues{Until: r.Until}}) {
			doubts = append(doubts, fmt.Sprintf("Namespace %s has the standing drain %s already; it will end earlier, after %s.", r.Namespace, inspect.RuleLabels(r), d.edit.limit))
		}
	}
	if plan.Escapes != "" {
		doubts = append(doubts, plan.Escapes+".")
	}
	if plan.Partial {
		doubts = append(doubts, "You may not read all that the selector covers, so other services may lose their last instance.")
	}
	if len(plan.Present) > 0 { // the selector was accepted before, and its instances may have been stopped since
		return doubts
	}
	if plan.onlyBorrowed() {
		return append(doubts, "No own instance matches the selector.")
	}
	for _, u := range plan.Unmatched {
		hint := "check the selector, the service and the namespace, which is " + d.selector.Namespace
		if len(u.Found) > 0 {
			hint = "the instances have values such as " + strings.Join(u.Found[:min(len(u.Found), cli.MaxNamed)], ", ")
		}
		doubts = append(doubts, fmt.Sprintf("No instance matches %q: %s.", u.Term, hint))
	}
	onlyClusters := !slices.ContainsFunc(d.selector.Terms, func(term string) bool { return !strings.HasPrefix(term, "cluster=") })
	if onlyClusters && d.selector.Service != "" { // a drain of one instance looks the same if its address is forgotten
		doubts = append(doubts, "No address is given, so this excludes all present and future instances of that cluster.")
	}
	if d.misses(plan) && len(plan.Unmatched) == 0 {
		doubts = append(doubts, "No instance matches all terms of the selector together.")
	}
	return doubts
}

// misses reports whether a new rule names instances and finds none. One such as "outside our network" matches nothing as long as all is well.
func (d standingDrain) misses(plan standingPlan) bool {
	positive := slices.ContainsFunc(d.selector.Terms, func(term string) bool { return !strings.Contains(term, "!=") })
	unknown := slices.ContainsFunc(plan.Unmatched, func(u apiv1.UnmatchedTerm) bool { return slices.Contains(d.selector.Terms, u.Term) })
	return (unknown || positive && plan.Matched == 0) && len(plan.Present) == 0 && !plan.Partial && !plan.onlyBorrowed()
}

// confirm asks once, before any change.
func (d standingDrain) confirm(plan standingPlan, judged *plans.Plan) error {
	if err := judged.Review(); err != nil || d.undoing {
		return err
	}
	notePlannedCopies(d.Session, plan.DrainPlan)
	if d.edit.limit == 0 && slices.ContainsFunc(plan.Present, func(r apiv1.StandingDrain) bool { return !r.Until.IsZero() }) {
		d.Note("Without --for, the standing drain loses its time limit.")
	}
	doubts := d.doubts(plan)
	if len(doubts) == 0 && !judged.Asks() {
		return nil
	}
	noteLines(d.Session, doubts)
	if _, waits := d.Wait(); waits && d.misses(plan) { // a pipeline passes --yes, and stops the zone after a success
		return cli.Exitf(cli.ExitNotFound, "nothing was changed, because the selector may be mistyped: if it is meant for instances that start later, leave out --wait")
	}
	return d.Confirm("Go on?")
}

func (d standingDrain) printPlan(plan standingPlan, judged *plans.Plan) error {
	return printDryRun(d.Session, judged, plan, func(t *output.Text) {
		if plan.Matched > 0 {
			renderPlan(t, judged)
		}
		t.Line("%s matches %s of %s now.", d.selector.String(), output.Count(plan.Matched, "instance"), output.Count(len(plan.Services), "service"))
		for _, doubt := range d.doubts(plan) {
			t.Line("%s", doubt)
		}
	})
}
