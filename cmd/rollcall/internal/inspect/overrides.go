package inspect

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newOverrides() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "overrides [SERVICE]",
		GroupID: cli.GroupInspect,
		Short:   "List what operators have set or drained",
		Example: "  rollcall overrides -A\n  rollcall overrides --standing -o json",
	})
	onlyStanding := cmd.Flags().Bool("standing", false, "list only standing drains; without it, JSON, YAML and names have only the overrides of instances")
	veil := newVeil(cmd)
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		rules, err := s.API.StandingDrains(ctx, key.ServiceKey)
		if err != nil {
			return err
		}
		if *onlyStanding {
			return ruleListing.Print(s, rules)
		}
		all, err := api.List[apiv1.Override](ctx, s.API, api.Path("overrides"), api.ServiceQuery(key.ServiceKey))
		if err != nil {
			return err
		}
		all = SortByInstance(all, func(o apiv1.Override) apiv1.InstanceKey { return o.InstanceKey })
		listing := Within(key.ServiceKey, overrideListing(veil), func(o apiv1.Override) apiv1.ServiceKey { return o.ServiceKey })
		defer veil.note(s)
		if len(rules) == 0 {
			return listing.Print(s, all)
		}
		if s.Format != output.Table {
			s.Note("--standing lists %s.", output.Count(len(rules), "standing drain"))
			return listing.Print(s, all)
		}
		return s.Print(all, func(t *output.Text) {
			if len(all) > 0 {
				listing.Render(t, all)
				t.Line("")
			}
			ruleListing.Render(t, rules)
		})
	})
}

func overrideListing(veil *veil) cli.Listing[apiv1.Override] {
	return cli.Listing[apiv1.Override]{
		Header: []any{"ADDRESS", "CLUSTER", "VALUES", "AGE", "UNTIL", "AUTHOR", "REASON"},
		Name:   func(o apiv1.Override) string { return Address(o.IP, o.Port) },
		Row: func(o apiv1.Override) []any {
			return []any{Address(o.IP, o.Port), o.Cluster, veil.overridden(o.OverrideValues, nil), output.Age(o.Since), o.Until, o.Author, o.Reason}
		},
		Empty: "No overrides found",
	}
}

var ruleListing = cli.Listing[apiv1.CountedDrain]{
	Header: []any{"NAMESPACE", "STANDING DRAIN", "INSTANCES", "SERVICES", "AGE", "UNTIL", "AUTHOR", "REASON"},
	Name:   func(r apiv1.CountedDrain) string { return r.Namespace + " " + r.Name },
	Row: func(r apiv1.CountedDrain) []any {
		return []any{r.Namespace, r.Name, r.Instances, r.Services, output.Age(r.Since), r.Until, r.Author, r.Reason}
	},
	Empty: "No standing drains found.",
}

// RuleLabels follows "standing drain".
func RuleLabels(rules ...apiv1.StandingDrain) string {
	labels := make([]string, len(rules))
	for i, r := range rules {
		labels[i] = r.Name + Remaining(r.Until)
		if r.Reason != "" {
			labels[i] += " (" + r.Reason + ")"
		}
	}
	return strings.Join(labels, " and ")
}
