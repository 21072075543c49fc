package inspect

import (
	"cmp"
	"context"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newSubscribers() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "subscribers [SERVICE]",
		Aliases: []string{"consumers"},
		GroupID: cli.GroupInspect,
		Short:   "List the consumers of a service, and whether their lists are current",
		Long: `List the gRPC and UDP subscribers and the watches of a service, and the clients that have read
its list over HTTP within the last 90 s. SINCE is the age of a current list, or for how long a
consumer has been behind. Clients of DNS and gRPC clients that only look services up are not shown.`,
		Example: "  rollcall subscribers orders\n  rollcall subscribers -A --ip 10.0.0.7\n  rollcall subscribers -A --state behind",
	})
	cmd.Flags().String("ip", "", "only subscribers at this `address`")
	cmd.Flags().String("app", "", "only consumers of the application with this `name`")
	cmd.Flags().String("client", "", "only the gRPC connection with this `id`")
	state := cmd.Flags().String("state", "", "only consumers in this `state`: current, behind, unknown, or misdirected as rollcall problems lists them")
	cli.CompleteFlag(cmd, "state", cli.Words(apiv1.StateCurrent, apiv1.StateBehind, apiv1.StateUnknown, apiv1.ProblemMisdirected))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		if f := cmd.Flags(); *state == apiv1.ProblemMisdirected && (f.Changed("ip") || f.Changed("app") || f.Changed("client")) {
			return cli.Usagef("--state misdirected lists applications by service: leave out --ip, --app and --client")
		} else if *state == apiv1.ProblemMisdirected {
			return listProblems(ctx, s, key.ServiceKey, *state)
		}
		all, incomplete, err := listSubscribers(ctx, s, withFlags(s, api.ServiceQuery(key.ServiceKey), "ip", "client", "state", "app"))
		if err != nil {
			return err
		}
		empty := "No subscribers found"
		if state, _ := cmd.Flags().GetString("state"); state != "" {
			empty = "No subscriber is " + state
		}
		defer NoteIncomplete(s, incomplete)
		defer noteUnknownService(ctx, s, key.ServiceKey, len(all))
		SortByInstance(all, func(v apiv1.Subscriber) apiv1.InstanceKey {
			ip, port, _ := ParseAddress(v.Address) // the server wrote it
			return apiv1.InstanceKey{ServiceKey: v.ServiceKey, IP: ip, Port: port}
		})
		listing := Within(key.ServiceKey, cli.Listing[apiv1.Subscriber]{
			Header: []any{"APP", "ADDRESS", "PROTOCOL", "CLUSTERS", "AGENT", "STATE", "SINCE", "WHY"},
			Name:   func(v apiv1.Subscriber) string { return v.Address },
			Row: func(v apiv1.Subscriber) []any {
				why := apiv1.ReasonText(v.Reason)
				if why == "" && v.Gone {
					why = "no longer subscribed"
				}
				if len(v.Stale) > 0 {
					why += "; still has " + strings.Join(v.Stale, ", ")
				}
				if len(v.Missing) > 0 {
					why += "; lacks " + strings.Join(v.Missing, ", ")
				}
				return []any{cmp.Or(v.Application, v.App), v.Address, v.Protocol, v.Clusters, v.Agent, v.State, output.Age(v.Since), why}
			},
			Empty: empty,
		}, func(v apiv1.Subscriber) apiv1.ServiceKey { return v.ServiceKey })
		listing.Service = nil // SERVICE IP would name a provider
		return listing.WithOptional(borrowedHeader, all, func(v apiv1.Subscriber) string { return sourceOf(v.Borrowed) }).Print(s, all)
	})
}

// listSubscribers reads all pages, and says why consumers may be missing.
func listSubscribers(ctx context.Context, s *cli.Session, query url.Values) (all []apiv1.Subscriber, incomplete []string, err error) {
	var found apiv1.Subscribers
	all, err = api.Pages(ctx, s.API, api.Path("subscribers"), query, &found, &found.Page)
	return all, append(found.Incomplete, found.Uncounted...), err
}

// NoteIncomplete prints each cause for which a list of consumers may be incomplete.
func NoteIncomplete(s *cli.Session, causes []string) {
	for _, why := range causes {
		s.Note("Consumers may be missing: %s.", why)
	}
}
