package catalog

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
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

func newOverrides() *cobra.Command {
	return scoped(&cobra.Command{
		Use:     "overrides [SERVICE]",
		GroupID: cli.GroupInspect,
		Short:   "List what operators have set or drained",
		Example: "  rollcall overrides -A",
	}, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		all, err := api.List[apiv1.Override](ctx, s.API, api.Path("overrides"), api.ServiceQuery(key.ServiceKey))
		if err != nil {
			return err
		}
		return within(key.ServiceKey, cli.Listing[apiv1.Override]{
			Header: []any{"ADDRESS", "CLUSTER", "VALUES", "AGE", "UNTIL", "AUTHOR", "REASON"},
			Row: func(o apiv1.Override) []any {
				values := overridden(o.OverrideValues, nil)
				return []any{address(o.IP, o.Port), o.Cluster, values, output.Age(o.Since), o.Until, o.Author, o.Reason}
			},
			Empty: "No overrides found",
		}, func(o apiv1.Override) apiv1.ServiceKey { return o.ServiceKey }).
			Print(s, sortByInstance(all, func(o apiv1.Override) apiv1.InstanceKey { return o.InstanceKey }))
	})
}

func newSet() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "set SERVICE IP[:PORT]",
		GroupID: cli.GroupChange,
		Short:   "Override the weight, enabled flag or metadata of an instance",
		Long: `Override values of an instance; values that you overrode earlier stay. An override survives
re-registration, eviction and restarts. It ends with --clear, after --for, or when the
instance is deregistered, as most clients do at a clean shutdown. A value that equals the
client's own is overridden too, and stays when the client changes it.`,
		Example: `  rollcall set orders 10.0.0.1:8080 --weight 0.1 --for 1h --reason canary
  rollcall set orders 10.0.0.1:8080 -m lane=blue
  rollcall set orders 10.0.0.1:8080 --clear`,
	}
	e, f := newEdit(cmd), cmd.Flags()
	weight := f.Float64("weight", 0, "share of the traffic, 0 to 10000")
	enabled := f.Bool("enabled", false, "show the instance to consumers; --enabled=false hides it")
	f.StringArrayVarP(&e.metadata, "metadata", "m", nil, "`KEY=VALUE` overrides a key, KEY- ends that; repeatable")
	reset := f.Bool("clear", false, "remove the whole override")
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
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
			return e.undo(ctx, s, key, func(v *apiv1.OverrideValues) { *v = apiv1.OverrideValues{} })
		}
		return e.apply(ctx, s, key, "Set")
	})
}

// edit is what one command adds to the override of an instance.
type edit struct {
	weight   *float64
	enabled  *bool
	metadata []string
	limit    time.Duration
}

func newEdit(cmd *cobra.Command) *edit {
	e := &edit{}
	cli.AddYes(cli.AddReason(cmd))
	cmd.Flags().DurationVar(&e.limit, "for", 0, "end the override after this time, such as 30m; default: never")
	return e
}

func (e *edit) apply(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, verb string) error {
	if err := e.checkLimit(s, false); err != nil {
		return err
	}
	in, err := findInstance(ctx, s, key)
	if err != nil {
		return err
	}
	old := overrideOf(in)
	spec, err := e.after(old, s.Reason())
	if err != nil {
		return err
	}
	if warning := e.limitWarning(old.OverrideValues); warning != "" {
		if err := s.Confirm(warning + " Go on?"); err != nil {
			return err
		}
	}
	if err := e.confirmLast(ctx, s, in); err != nil {
		return err
	}
	return store(ctx, s, old, spec, verb)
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
	spec.Metadata, err = editMetadata(old.Metadata, e.metadata)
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
	switch others := overridden(old, nil); {
	case others != "" && e.limit > 0:
		return fmt.Sprintf("The earlier override %s will also end after %s.", others, e.limit)
	case others != "" && !old.Until.IsZero():
		return fmt.Sprintf("The earlier override %s will lose its time limit.", others)
	}
	return ""
}

func serves(in apiv1.Instance) bool { return in.Healthy && in.Enabled && in.Weight > 0 }

// confirmLast asks before the edit leaves a service without a serving instance.
func (e *edit) confirmLast(ctx context.Context, s *cli.Session, in apiv1.Instance) error {
	if stops := e.enabled != nil && !*e.enabled || e.weight != nil && *e.weight == 0; !stops || !serves(in) {
		return nil
	}
	all, err := api.List[apiv1.Instance](ctx, s.API, api.Path("instances"), api.ServiceQuery(in.ServiceKey))
	another := func(other apiv1.Instance) bool { return other.InstanceKey != in.InstanceKey && serves(other) }
	if err != nil || slices.ContainsFunc(all, another) {
		return err
	}
	return s.Confirm(instanceName(in.InstanceKey) + " is the last serving instance of its service. Go on?")
}

// undo removes values from an override. The override may have outlived its instance.
func (e *edit) undo(ctx context.Context, s *cli.Session, key apiv1.InstanceKey, remove func(*apiv1.OverrideValues)) error {
	if err := e.checkLimit(s, true); err != nil {
		return err
	}
	found, err := overridesAt(ctx, s, key)
	found = preferSpelling(found, key.IP, func(o apiv1.Override) string { return o.IP })
	switch {
	case err != nil:
		return err
	case len(found) > 1:
		return ambiguous(key, len(found))
	case len(found) == 0:
		in, err := findInstance(ctx, s, key)
		if err != nil {
			return err
		}
		found = append(found, overrideOf(in))
	}
	spec := apiv1.OverrideSpec{OverrideValues: found[0].OverrideValues}
	remove(&spec.OverrideValues)
	if err := store(ctx, s, found[0], spec, "Ended the drain of"); err != nil || spec.Enabled != nil {
		return err
	}
	filter := api.InstanceQuery(found[0].InstanceKey)
	filter.Set("health", "disabled")
	if disabled, _ := listInstances(ctx, s, filter); len(disabled) > 0 { // only for the note
		s.Note("It still takes no traffic: its registration or an edit on a Nacos route has disabled it.")
	}
	return nil
}

// overridesAt lists the overrides that a key selects, of which all but the IP may be missing.
func overridesAt(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) ([]apiv1.Override, error) {
	found, err := api.List[apiv1.Override](ctx, s.API, api.Path("overrides"), api.ServiceQuery(key.ServiceKey))
	return slices.DeleteFunc(found, func(o apiv1.Override) bool {
		return registry.BareIP(o.IP) != registry.BareIP(key.IP) || o.Port != cmp.Or(key.Port, o.Port) ||
			o.Cluster != cmp.Or(key.Cluster, o.Cluster)
	}), err
}

// replacement replaces old with spec, unless someone else changed it. An empty spec removes it.
func replacement(old apiv1.Override, spec apiv1.OverrideSpec) api.Request {
	r := write(http.MethodPut, "override", old.InstanceKey, spec)
	r.Header = api.IfMatch(old.Revision)
	if overridden(spec.OverrideValues, nil) == "" {
		r.Method, r.Body = http.MethodDelete, nil
	}
	return r
}

// store sends the replacement and says what it did.
func store(ctx context.Context, s *cli.Session, old apiv1.Override, spec apiv1.OverrideSpec, verb string) error {
	r, name := replacement(old, spec), instanceName(old.InstanceKey)
	values := overridden(spec.OverrideValues, nil)
	if values == "" {
		return s.Change(ctx, r, "Cleared the override of %s", name)
	}
	if spec.For > 0 {
		values += " for " + spec.For.String()
	}
	return s.Change(ctx, r, "%s %s: %s%s", verb, name, values, remaining(spec.Until))
}
