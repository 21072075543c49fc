package catalog

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newClients() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "clients",
		GroupID: cli.GroupInspect,
		Short:   "List the gRPC connections of all nodes",
		Example: "  rollcall clients --node n2\n  rollcall instances -A --client ID   # what one of them publishes",
	}
	cmd.Flags().String("node", "", "only connections to the member with this `id`")
	cmd.Flags().String("ip", "", "only connections from this `address`")
	cmd.Flags().String("app", "", "only connections of the application with this `name`")
	cli.CompleteFlag(cmd, "node", cli.Complete(memberIDs))
	cmd.AddCommand(newRebalance())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		return cli.Listing[apiv1.Client]{
			Header: []any{"ID", "NODE", "ADDRESS", "APP", "AGENT", "TLS", "AGE", "IDLE", "INSTANCES", "SUBSCRIPTIONS"},
			Row: func(c apiv1.Client) []any {
				return []any{
					c.ID, c.Node, c.Address, c.App, c.Agent, c.TLS, output.Age(c.ConnectedAt), output.Age(c.LastActive),
					c.Instances, c.Subscriptions,
				}
			},
			Empty: "No gRPC clients found. HTTP clients hold no connection: see rollcall instances.",
		}.Fetch(ctx, s, "clients", withFlags(s, api.Query(), "node", "ip", "app"))
	})
}

func memberIDs(ctx context.Context, s *cli.Session, _ []string, _ string) (ids []string, err error) {
	var status apiv1.Status
	err = s.API.Get(ctx, api.Path("status"), nil, &status)
	for _, m := range status.Members {
		ids = append(ids, m.ID)
	}
	return ids, err
}

func newSubscribers() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "subscribers [SERVICE]",
		GroupID: cli.GroupInspect,
		Short:   "List the clients that receive pushes of a service",
		Example: "  rollcall subscribers orders\n  rollcall subscribers -A --ip 10.0.0.7",
	}
	cmd.Flags().String("ip", "", "only subscribers at this `address`")
	cmd.Flags().String("client", "", "only the gRPC connection with this `id`")
	return scoped(cmd, func(ctx context.Context, s *cli.Session, key apiv1.InstanceKey) error {
		filter := withFlags(s, api.ServiceQuery(key.ServiceKey), "ip", "client")
		all, err := api.List[apiv1.Subscriber](ctx, s.API, api.Path("subscribers"), filter)
		if err != nil {
			return err
		}
		sortByInstance(all, func(v apiv1.Subscriber) apiv1.InstanceKey {
			ip, port, _ := parseAddress(v.Address) // the server wrote it
			return apiv1.InstanceKey{ServiceKey: v.ServiceKey, IP: ip, Port: port}
		})
		return within(key.ServiceKey, cli.Listing[apiv1.Subscriber]{
			Header: []any{"ADDRESS", "PROTOCOL", "CLUSTERS", "APP", "AGENT", "CLIENT"},
			Row: func(v apiv1.Subscriber) []any {
				return []any{v.Address, v.Protocol, v.Clusters, v.App, v.Agent, v.Client}
			},
			Empty: "No subscribers found",
		}, func(v apiv1.Subscriber) apiv1.ServiceKey { return v.ServiceKey }).
			Print(s, all)
	})
}
