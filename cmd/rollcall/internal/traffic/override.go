package traffic

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

const weightHelp = "weight relative to the service's other instances, 0 to 10000; not every client obeys it"

func newSet() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "set SERVICE IP[:PORT]",
		GroupID: cli.GroupChange,
		Short:   "Override the weight, enabled flag or metadata of an instance",
		Long: `Override values of an instance; values that you overrode earlier stay. An override survives
re-registration, eviction and restarts. It ends with --clear, after --for, or when the
instance is deregistered, as most clients do at a clean shutdown. A value that equals the
client's own is overridden too, and stays when the client changes it.
A drain stays, with its own reason and time limit.

A weight is no percentage: 0.1 beside nine instances of weight 1 is 1.1%. --dry-run shows the
shares. The SDKs' own selection obeys weights. Spring Cloud does so only with
spring.cloud.loadbalancer.nacos.enabled=true, and Dubbo ignores them, even 0. Nacos' Go SDK
drops a weight's fraction, so use whole numbers for its consumers.`,
		Example: `  rollcall set orders 10.0.0.1:8080 --weight 5 --for 1h --reason "larger machine"
  rollcall set orders 10.0.0.1:8080 -m lane=blue
  rollcall set orders 10.0.0.1:8080 --clear`,
	}
	e, f := newEdit(cmd), cmd.Flags()
	cli.AddAllow(cmd, cli.StopIgnoredWeight)
	weight := f.Float64("weight", 0, weightHelp)
	enabled := f.Bool("enabled", false, "show the instance to consumers; --enabled=false hides it")
	f.StringArrayVarP(&e.metadata, "metadata", "m", nil, "`KEY=VALUE` overrides a key, KEY- ends that; repeatable")
	reset := f.Bool("clear", false, "remove the whole override and, for a persistent instance, the updates through the Nacos API")
	return inspect.ScopedWrite(cmd, awaiting(func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if f.Changed("weight") {
			e.weight = weight
		}
		if f.Changed("enabled") {
			e.enabled = enabled
		}
		if sets := e.weight != nil || e.enabled != nil || len(e.metadata) > 0; sets == *reset {
			return cli.Usagef("set needs either --clear or some of --weight, --enabled and --metadata")
		}
		if *reset {
			return e.undo(ctx, s, key, true)
		}
		return e.apply(ctx, s, key)
	}))
}

// edit is what one command adds to the override of an instance.
type edit struct {
	weight   *float64
	enabled  *bool
	metadata []string
	limit    time.Duration
	drains   bool
	dryRun   bool
}

func newEdit(cmd *cobra.Command) *edit {
	e := &edit{}
	cli.AddYes(cli.AddReason(cmd))
	cmd.Flags().DurationVar(&e.limit, "for", 0, "end the override after this time, such as 30m; default: never")
	cmd.Flags().BoolVar(&e.dryRun, "dry-run", false, dryRunHelp)
	plans.AddGuard(cmd)
	addWait(cmd)
	return e
}

func (e *edit) apply(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
	if err := e.checkLimit(s, false); err != nil {
		return err
	}
	in, err := findInstance(ctx, s, key)
	if err != nil {
		return err
	}
	old := overrideOf(in)
	keepsDrain := old.Drain != nil && e.enabled == nil
	if old.Drain != nil && (e.enabled == nil || *e.enabled) {
		terms := cmp.Or(old.Drain.Rest, &apiv1.Terms{})
		old.Enabled, old.Reason, old.Until = nil, terms.Reason, terms.Until
	}
	spec, err := e.after(old, s.Reason())
	if err != nil {
		return err
	}
	if err := e.passIgnoredWeight(s, in); err != nil {
		return err
	}
	intended := e.changeOf(in, spec.OverrideValues, keepsDrain)
	if e.dryRun {
		return intended.print(ctx, s)
	}
	plan, err := intended.review(ctx, s)
	if err != nil {
		return err
	}
	if err := e.confirm(s, plan, in, old); err != nil {
		return err
	}
	switch r := replacement(old, spec); {
	case e.onlyDrains():
		err = e.drainOne(ctx, s, old)
	case keepsDrain:
		spec.Enabled = new(false)
		r = replacement(old, spec)
		r.Query.Set("keepDrain", "true")
		if err = store(ctx, s, r, old.InstanceKey, spec); err == nil {
			s.Note("Its drain stays as it is.")
		}
	default:
		err = store(ctx, s, r, old.InstanceKey, spec)
	}
	if err == nil && e.enabled != nil && *e.enabled {
		// New metadata may have changed which rules match.
		in, err = findInstance(ctx, s, in.InstanceKey)
		err = cmp.Or(err, unlessHeld(in))
	}
	if err != nil {
		return err
	}
	if e.weight != nil && in.IgnoresWeight {
		s.Note("Warning: the weight does not change the calls of %s. %s: use rollcall drain.", inspect.InstanceName(in.InstanceKey), dubbo.IgnoresWeights)
	}
	return await(ctx, s, plan, e, in.InstanceKey)
}

// passIgnoredWeight stops a weight of 0 that would take no calls away, since its provider is usually stopped next.
func (e *edit) passIgnoredWeight(s *cli.Session, in apiv1.Instance) error {
	staysDisabled := !in.Enabled && e.enabled == nil
	if !e.zeroesWeight() || !in.IgnoresWeight || e.removes() || staysDisabled {
		return nil
	}
	message := fmt.Sprintf("%s would keep its calls. %s: use rollcall drain.", inspect.InstanceName(in.InstanceKey), dubbo.IgnoresWeights)
	return s.Pass(cli.ExitFailure, []apiv1.Stop{{Name: cli.StopIgnoredWeight, Message: message}})
}

func (e *edit) zeroesWeight() bool { return e.weight != nil && *e.weight == 0 }

func (e *edit) onlyDrains() bool {
	return e.enabled != nil && !*e.enabled && e.weight == nil && len(e.metadata) == 0
}

func (e *edit) checkLimit(s *cli.Session, undoing bool) error {
	switch given := s.Cmd.Flags().Changed("for"); {
	case given && undoing:
		return cli.Usagef("--for does not go with --undo or --clear")
	case given && e.limit <= 0:
		return cli.Usagef("--for %s: must be positive", e.limit)
	}
	return nil
}

// overrideOf is empty for an instance without one.
func overrideOf(in apiv1.Instance) apiv1.Override {
	return *cmp.Or(in.Override, &apiv1.Override{InstanceKey: in.InstanceKey})
}

// after is an override with the edit added.
func (e *edit) after(old apiv1.Override, reason string) (spec apiv1.OverrideSpec, err error) {
	spec = apiv1.OverrideSpec{For: apiv1.Duration(e.limit), OverrideValues: apiv1.OverrideValues{
		Weight: cmp.Or(e.weight, old.Weight), Enabled: cmp.Or(e.enabled, old.Enabled), Reason: cmp.Or(reason, old.Reason),
	}}
	spec.Metadata, err = inspect.EditMetadata(old.Metadata, e.metadata)
	return spec, err
}

// limitWarning is "" unless the edit changes the end of values that it does not name: an
// override has one time limit.
func (e *edit) limitWarning(old apiv1.OverrideValues) string {
	if e.weight != nil {
		old.Weight = nil
	}
	if e.enabled != nil {
		old.Enabled = nil
	}
	old.Metadata = maps.Clone(old.Metadata)
	maps.DeleteFunc(old.Metadata, func(key, _ string) bool {
		return slices.ContainsFunc(e.metadata, func(m string) bool {
			return m == key+"-" || strings.HasPrefix(m, key+"=")
		})
	})
	switch others := inspect.Overridden(old, nil); {
	case others != "" && e.limit > 0:
		return fmt.Sprintf("The earlier override %s will also end after %s.", others, e.limit)
	case others != "" && !old.Until.IsZero():
		return fmt.Sprintf("The earlier override %s will lose its time limit.", others)
	}
	return ""
}

// confirm asks before the edit changes the end of other values, or leaves a service without a serving instance.
func (e *edit) confirm(s *cli.Session, plan *plans.Plan, in apiv1.Instance, old apiv1.Override) error {
	if drained(old) && old.Drain != nil && old.Drain.Host && endsBefore(e.limit, old) {
		s.Note("Its host is drained%s; this instance's drain ends earlier, after %s.", termsOf(&old), e.limit)
	}
	if e.removes() {
		noteCopies(s, in)
	}
	warning := e.limitWarning(old.OverrideValues)
	switch {
	case warning != "" && !e.onlyDrains():
		return s.Confirm(warning + " Go on?")
	case plan.Asks() && (e.removes() || e.zeroesWeight()): // scripts set metadata without --yes
		return s.Confirm("Go on?")
	}
	return nil
}

// undo ends a drain, or with whole the override. That may have outlived its instance.
func (e *edit) undo(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, whole bool) error {
	if err := e.checkLimit(s, true); err != nil {
		return err
	}
	old, err := findOverride(ctx, s, key)
	if err != nil {
		return err
	}
	query := api.InstanceQuery(old.InstanceKey)
	instances, err := inspect.ListInstances(ctx, s, query)
	if err != nil {
		return err
	}
	// Nothing else would end the edit of a persistent instance.
	edited := slices.ContainsFunc(instances, func(in apiv1.Instance) bool {
		return in.InstanceKey == old.InstanceKey && !in.Ephemeral && len(in.Edited) > 0
	})
	intended := endOf(old, whole, edited)
	if e.dryRun {
		return intended.print(ctx, s)
	}
	plan, err := intended.review(ctx, s)
	if err != nil {
		return err
	}
	if whole {
		err = clearOverride(ctx, s, old, edited)
	} else {
		err = undrainOne(ctx, s, old)
	}
	if err != nil {
		return err
	}
	query.Set("health", "disabled")
	disabled, err := inspect.ListInstances(ctx, s, query)
	switch {
	case err != nil:
		return cli.Exitf(cli.ExitDiffers, "the change is made, but it is unknown whether the instance takes traffic: %v", err)
	case len(disabled) > 0 && drained(old) && len(disabled[0].HeldBy) > 0:
		return unlessHeld(disabled[0])
	case len(disabled) > 0 && (!whole || drained(old)):
		return cli.Exitf(cli.ExitDiffers, "%s still takes no traffic: %s", inspect.InstanceName(old.InstanceKey), disabledBy(disabled[0]))
	case len(disabled) > 0:
		s.Note("It still takes no traffic: %s.", disabledBy(disabled[0]))
	case whole && len(instances) == 1 && instances[0].Ephemeral && len(instances[0].Edited) > 0:
		s.Note("The update of its %s through the Nacos API stays. To undo it, send the client's own values through that API.", strings.Join(instances[0].Edited, ", "))
	}
	return await(ctx, s, plan, undrain{}, old.InstanceKey)
}

// disabledBy says why an instance without a drain is disabled, and what enables it.
func disabledBy(in apiv1.Instance) string {
	switch {
	case len(in.HeldBy) > 0:
		return "it is excluded by the standing drain " + inspect.RuleLabels(in.HeldBy...)
	case !slices.Contains(in.Edited, "enabled"):
		return "its client has registered it as disabled, or a stop hook has disabled it"
	case in.Ephemeral:
		return "a stop hook or an update through the Nacos API has disabled it; a restart, or PUT /nacos/v1/ns/instance with enabled=true, undoes that"
	}
	return "an update through the Nacos API has disabled it; rollcall set --clear undoes that"
}

// findOverride completes a key to its one override, which is empty for an instance without one.
func findOverride(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) (apiv1.Override, error) {
	found, err := overridesAt(ctx, s, key)
	found = preferSpelling(found, key.IP, func(o apiv1.Override) string { return o.IP })
	switch {
	case err != nil:
		return apiv1.Override{}, err
	case len(found) > 1:
		return apiv1.Override{}, ambiguous(key, len(found))
	case len(found) == 1:
		return found[0], nil
	}
	in, err := findInstance(ctx, s, key)
	return overrideOf(in), err
}

func clearOverride(ctx context.Context, s *cli.Session, old apiv1.Override, withEdit bool) error {
	r, what := replacement(old, apiv1.OverrideSpec{}), "override"
	if withEdit {
		r.Query.Set("edit", "true")
		what = "override and the Nacos API updates"
	}
	return s.Remove(ctx, r, "Cleared the %s of %s", "Nothing to clear for %[2]s", what, inspect.InstanceName(old.InstanceKey))
}

// overridesAt lists the overrides that a key selects, of which all but the IP may be missing.
func overridesAt(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) ([]apiv1.Override, error) {
	found, err := api.List[apiv1.Override](ctx, s.API, api.Path("overrides"), api.ServiceQuery(key.ServiceKey))
	return slices.DeleteFunc(found, func(o apiv1.Override) bool {
		return !ipaddr.Same(o.IP, key.IP) || o.Port != cmp.Or(key.Port, o.Port) ||
			o.Cluster != cmp.Or(key.Cluster, o.Cluster)
	}), err
}

// replacement replaces old with spec, unless someone else changed it. An empty spec removes it.
func replacement(old apiv1.Override, spec apiv1.OverrideSpec) api.Request {
	r := write(http.MethodPut, "override", old.InstanceKey, spec)
	r.Header = api.IfMatch(old.Revision)
	if inspect.Overridden(spec.OverrideValues, nil) == "" {
		r.Method, r.Body = http.MethodDelete, nil
	}
	return r
}

// store sends the replacement of an override by spec, and says what it did.
func store(ctx context.Context, s *cli.Session, r api.Request, key apiv1.InstanceKey, spec apiv1.OverrideSpec) error {
	if r.Query.Has("keepDrain") {
		spec.Enabled = nil
	}
	values := inspect.Overridden(spec.OverrideValues, nil)
	if values == "" {
		return s.Remove(ctx, r, "Cleared the override of %s", "Nothing to clear for %s", inspect.InstanceName(key))
	}
	if spec.For > 0 {
		values += " for " + spec.For.String()
	}
	return s.Change(ctx, r, "Set %s: %s", inspect.InstanceName(key), values)
}

// unlessHeld fails a command that should have brought an instance into traffic, while a standing drain holds it.
func unlessHeld(in apiv1.Instance) error {
	if len(in.HeldBy) == 0 {
		return nil
	}
	return cli.Exitf(cli.ExitFailure, "%s", output.Escape(inspect.InstanceName(in.InstanceKey)+" gets no traffic until the standing drain "+inspect.RuleLabels(in.HeldBy...)+" ends"))
}
