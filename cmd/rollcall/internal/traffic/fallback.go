package traffic

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// fallbackChange sets or removes the fallback of a namespace or group. Its exported fields are the command's result.
type fallbackChange struct {
	apiv1.Result
	Namespace string `json:"namespace"`
	Group     string `json:"group,omitempty"`
	apiv1.FallbackPlan
	Wait *apiv1.Rollout `json:"wait,omitempty"`

	plan *plans.Plan
	// lostMirror is a warning, or "".
	lostMirror string
}

func setFallback(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	if key.Group == "" && s.Cmd.Flags().Changed("group") {
		return cli.Usagef("--group is empty: name it, or leave it out for the whole namespace")
	}
	sources, err := parseSources(s.Cmd.Flag("fallback").Value.(pflag.SliceValue).GetSlice())
	if err != nil {
		return err
	}
	c, query := &fallbackChange{Namespace: key.Namespace, Group: key.Group}, api.SourcesQuery(key.Namespace, key.Group, sources)
	c.FallbackPlan, err = s.API.PlanFallback(ctx, query)
	if err != nil {
		return err
	}
	var all api.Namespaces
	all, err = api.List[apiv1.Namespace](ctx, s.API, api.Path("namespaces"), nil)
	if err != nil && api.Status(err) == 0 { // after a refusal, only the hints are lost
		return err
	}
	if err := s.CheckNamespacesAmong(all, slices.Concat(c.Unknown, []string{c.Namespace})); err != nil {
		return err
	}
	c.lostMirror = all.ReplacedMirror(c.Namespace, c.Group, c.Sources, all.Has)
	c.plan = plans.From(s, apiv1.DrainPlan{ListSwitches: c.ListSwitches, Judgement: c.Judgement, Incomplete: c.Incomplete}, false)
	if dryRun, _ := s.Cmd.Flags().GetBool("dry-run"); dryRun {
		return printDryRun(s, c.plan, c.FallbackPlan, func(t *output.Text) { renderLines(t, c.planLines(plans.MostNamed)) })
	}
	if err := c.plan.Pass(); err != nil {
		c.plan.Note(cli.MaxNamed)
		return err
	}
	if err := c.commit(ctx, s); err != nil {
		return err
	}
	return c.await(ctx, s, query)
}

// parseSources returns no source for the word none. An empty value may be a script's unset variable, so it removes nothing.
func parseSources(values []string) (sources []string, err error) {
	for _, value := range values {
		items := input.List(value)
		if len(items) == 0 {
			return nil, cli.Usagef("--fallback is empty: name a source, or none to remove the fallback")
		}
		sources = append(sources, items...)
	}
	switch {
	case !slices.ContainsFunc(sources, func(source string) bool { return strings.EqualFold(source, "none") }):
		return sources, nil
	case len(sources) > 1:
		return nil, cli.Usagef("--fallback none removes the fallback, so it does not go with a source")
	}
	return nil, nil
}

func (c *fallbackChange) subject() string {
	if c.Group == "" {
		return "namespace " + c.Namespace
	}
	return "group " + c.Group + inspect.InNamespace(c.Namespace)
}

func sourceList(sources []string) string { return cmp.Or(strings.Join(sources, ","), "none") }

func (c *fallbackChange) planLines(limit int) []string {
	lines := []string{fmt.Sprintf("Fallback of %s: %s -> %s", c.subject(), sourceList(c.Present), sourceList(c.Sources))}
	lines = append(lines, c.plan.Lines(limit)...)
	if c.SwitchesTotal == 0 {
		lines = append(lines, "No service switches now.")
	}
	for _, source := range c.Unknown {
		lines = append(lines, "Warning: the source "+source+" has no service of its own; check its spelling.")
	}
	if c.lostMirror != "" {
		lines = append(lines, c.lostMirror)
	}
	return lines
}

// commit asks, and then writes. The name goes first, because the plan has checked the rule for everything but the memory budget.
func (c *fallbackChange) commit(ctx context.Context, s *cli.Session) error {
	n, err := findNamespace(ctx, s, c.Namespace)
	if err != nil {
		return err
	}
	inForce := slices.Equal(c.Present, c.Sources)
	if err := unlessTaken(s, n, !inForce && len(c.Present) > 0); err != nil {
		return err
	}
	switch {
	case !inForce:
		if err := s.RequireAdmin(ctx, "change a fallback"); err != nil { // an open cluster would take the name
			return err
		}
		noteLines(s, c.planLines(cli.MaxNamed))
		inspect.NoteIncomplete(s, c.Incomplete)
		if err := s.Confirm("Go on?"); err != nil {
			return err
		}
	case len(c.Sources) == 0 && len(n.Fallbacks) > 0 && (c.Group == "" || n.Fallbacks[0].Group == ""): // its services go on borrowing
		if err := c.await(ctx, s, api.SourcesQuery(c.Namespace, c.Group, nil)); err != nil { // a removal may be repeated for its wait
			return err
		}
		return cli.Exitf(cli.ExitNotFound, "%s has no fallback of its own, so nothing was changed. These stay, and --group selects among them:\n  %s", c.subject(), fallbacksOf(n))
	}
	if f := s.Cmd.Flags(); f.Changed("name") || f.Changed("description") || s.Cmd.CalledAs() == "create" {
		c.Result, err = s.Write(ctx, namespaceWrite(s, n))
		if err != nil {
			return err
		}
		s.Note("Set namespace %s%s", n.ID, unchanged(c.Result))
	}
	return c.send(ctx, s)
}

func (c *fallbackChange) send(ctx context.Context, s *cli.Session) (err error) {
	r := api.Request{Method: http.MethodDelete, Path: api.Path("fallback"), Query: api.Query("namespace", c.Namespace, "group", c.Group)}
	r.IfTag = api.Unchanged(len(c.Present) > 0, c.Tag)
	done := "Removed the fallback of " + c.subject()
	if len(c.Sources) > 0 {
		r.Method, r.Body = http.MethodPut, apiv1.FallbackSpec{Sources: c.Sources}
		done = "Set the fallback of " + c.subject() + " to " + sourceList(c.Sources)
	}
	c.Tag = 0 // the write outdates it
	c.Result, err = s.Write(ctx, r)
	switch {
	case err != nil:
		return err
	case c.Changed:
		return s.Done(c, "%s", done)
	case len(c.Sources) == 0:
		return s.Done(c, "There is no fallback of %s (no change)", c.subject())
	}
	return s.Done(c, "The fallback of %s is %s already (no change)", c.subject(), sourceList(c.Sources))
}

// await does what --wait asks for.
func (c *fallbackChange) await(ctx context.Context, s *cli.Session, query url.Values) error {
	w, wanted := newWait(s, c.plan)
	if !wanted {
		return nil
	}
	rollouts := []apiv1.Rollout{{ServiceKey: apiv1.ServiceKey{Namespace: c.Namespace}, Revision: c.Index, Behind: []apiv1.Subscriber{}}}
	c.Wait, query["ignore"] = &rollouts[0], ignored(s)
	// A consumer that has kept the list of a source since an earlier switch matters only if that source goes.
	dropsSource := c.Group != "" && len(c.Present) == 0 || slices.ContainsFunc(c.Present, func(old string) bool { return !slices.Contains(c.Sources, old) })
	if c.Changed && !dropsSource {
		query.Set("since", fmt.Sprint(c.Index))
	}
	err := w.follow(ctx, c.Wait, api.Path("fallback", "wait"), query)
	return w.finish(ctx, rollouts, err)
}
