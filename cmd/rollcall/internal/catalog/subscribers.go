package catalog

import (
	"context"
	"net/url"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newSubscribers() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "subscribers [SERVICE]",
		GroupID: cli.GroupInspect,
		Short:   "List the consumers of a service, and whether their lists are current",
		Long: `List the gRPC and UDP subscribers and the watches of a service, and the clients that have read
its list over HTTP within the last 90 s. SINCE is the age of a current list, or for how long a
consumer has been behind. Clients of DNS and gRPC clients that only look services up are not shown.`,
		Example: "  rollcall subscribers orders\n  rollcall subscribers -A --ip 10.0.0.7\n  rollcall subscribers -A --state behind",
	}
	cmd.Flags().String("ip", "", "only subscribers at this `address`")
	cmd.Flags().String("client", "", "only the gRPC connection with this `id`")
	cmd.Flags().String("state", "", "only consumers in this `state`: current, behind or unknown")
	cli.CompleteFlag(cmd, "state", cli.Words(apiv1.StateCurrent, apiv1.StateBehind, apiv1.StateUnknown))
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		all, incomplete, err := listSubscribers(ctx, s, withFlags(s, api.ServiceQuery(key.ServiceKey), "ip", "client", "state"))
		if err != nil {
			return err
		}
		empty := "No subscribers found"
		if state, _ := cmd.Flags().GetString("state"); state != "" {
			empty = "No subscriber is " + state
		}
		defer noteIncomplete(s, incomplete)
		defer noteUnknownService(ctx, s, key.ServiceKey, len(all))
		sortByInstance(all, func(v apiv1.Subscriber) apiv1.InstanceKey {
			ip, port, _ := parseAddress(v.Address) // the server wrote it
			return apiv1.InstanceKey{ServiceKey: v.ServiceKey, IP: ip, Port: port}
		})
		return within(key.ServiceKey, cli.Listing[apiv1.Subscriber]{
			Header: []any{"ADDRESS", "PROTOCOL", "CLUSTERS", "APP", "AGENT", "CLIENT", "STATE", "SINCE", "WHY"},
			Row: func(v apiv1.Subscriber) []any {
				why := apiv1.ReasonText(v.Reason)
				if why == "" && v.Gone {
					why = "no longer subscribed"
				}
				return []any{v.Address, v.Protocol, v.Clusters, v.App, v.Agent, v.Client, v.State, output.Age(v.Since), why}
			},
			Empty: empty,
		}, func(v apiv1.Subscriber) apiv1.ServiceKey { return v.ServiceKey }).
			Print(s, all)
	})
}

// listSubscribers reads all pages, and says why consumers may be missing.
func listSubscribers(ctx context.Context, s *cli.Session, query url.Values) (all []apiv1.Subscriber, incomplete []string, err error) {
	query.Set("limit", "10000") // each page asks all members
	for all = []apiv1.Subscriber{}; ; {
		var page apiv1.Subscribers
		if err := s.API.Get(ctx, api.Path("subscribers"), query, &page); err != nil {
			return nil, nil, err
		}
		if all = append(all, page.Items...); page.Next == "" {
			return all, page.Incomplete, nil
		}
		query.Set("cursor", page.Next)
	}
}
