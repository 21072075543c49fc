package native

import (
	"context"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Rebalancer spreads gRPC connections over the nodes. Its methods bound their own time.
type Rebalancer interface {
	Start(ctx context.Context, plan apiv1.RebalancePlan) (apiv1.Rebalance, error)
	Status(ctx context.Context, id string) apiv1.Rebalance
	Stop(ctx context.Context) apiv1.Rebalance
}

type rebalanceInput struct {
	Rate      int      `query:"rate" default:"50" minimum:"1" maximum:"1000" doc:"Clients that are asked to move each second."`
	Tolerance float64  `query:"tolerance" default:"0.05" minimum:"0" maximum:"1" doc:"The fraction by which a node may differ from an equal share."`
	Force     bool     `query:"force" doc:"Close the connections of clients that ignore the request."`
	Nodes     []string `query:"nodes" maxItems:"64" doc:"Ids of the members that share; by default all that take connections."`
}

type rebalanceRef struct {
	ID string `query:"id" maxLength:"128" doc:"By default the newest run."`
}

// RebalanceEndpoints returns the endpoints of /clients/rebalance.
func RebalanceEndpoints(b Rebalancer) []rest.Endpoint {
	const path = "/clients/rebalance"
	start := func(c *rest.Call, in *rebalanceInput) (apiv1.Rebalance, error) {
		run, err := b.Start(c, apiv1.RebalancePlan(*in))
		c.Audit("clients.rebalance", run.ID, nil, apiv1.RebalancePlan(*in), err)
		return run, err
	}
	status := func(c *rest.Call, in *rebalanceRef) (apiv1.Rebalance, error) { return b.Status(c, in.ID), nil }
	stop := func(c *rest.Call, _ *struct{}) (apiv1.Rebalance, error) {
		run := b.Stop(c)
		c.Audit("clients.rebalance.stop", run.ID, nil, nil, nil)
		return run, nil
	}
	return rest.Tagged("clients",
		rest.JSON(rest.Post(path, "startRebalance", "Begin to spread the gRPC connections over the nodes", request.AdminWrite), start),
		rest.JSON(rest.Get(path, "getRebalance", "Show how far a rebalance has come", request.RoutineReads), status),
		rest.JSON(rest.Delete(path, "stopRebalance", "Stop every rebalance that runs", request.AdminWrite), stop),
	)
}
