package inspect

import (
	"cmp"
	"context"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newClients() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "clients",
		GroupID: cli.GroupInspect,
		Short:   "List the gRPC connections of all nodes",
		Example: "  rollcall clients --node n2\n  rollcall instances -A --client ID   # what one of them publishes",
	})
	cmd.Flags().String("node", "", "only connections to the member with this `id`")
	cmd.Flags().String("ip", "", "only connections from this `address`")
	cmd.Flags().String("app", "", "only connections of the application with this `name`")
	search := cmd.Flags().StringP("search", "q", "", "only connections whose application, SDK or address matches this `text`")
	cli.CompleteFlag(cmd, "node", cli.Complete(memberIDs))
	cmd.AddCommand(newRebalance())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		return cli.Listing[apiv1.Client]{
			Header: []any{"ID", "NODE", "ADDRESS", "APP", "AGENT", "TLS", "AGE", "IDLE", "INSTANCES", "SUBSCRIPTIONS"},
			Name:   func(c apiv1.Client) string { return c.ID },
			Row: func(c apiv1.Client) []any {
				return []any{
					c.ID, c.Node, c.Address, cmp.Or(c.Application, c.App), c.Agent, c.TLS, output.Age(c.ConnectedAt), output.Age(c.LastActive),
					c.Instances, c.Subscriptions,
				}
			},
			Empty: "No gRPC clients found. HTTP clients hold no connection: see rollcall instances. " +
				"An SDK of 2.0 or later must reach the gRPC port, which is 1000 above the port that it is given.",
		}.Fetch(ctx, s, "clients", withFlags(s, api.Query("q", *search), "node", "ip", "app"))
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
