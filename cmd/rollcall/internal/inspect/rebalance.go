package inspect

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// rebalancePoll is how often the command asks how far the run has come.
	rebalancePoll = 500 * time.Millisecond
	// rebalanceLost is how long the node that carries the run out may stay silent about it.
	rebalanceLost = 10 * time.Second
)

func newRebalance() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rebalance",
		Short: "Spread the gRPC connections evenly over the nodes",
		Long: `Ask clients of the fullest nodes to reconnect until all nodes have about equal shares,
for example after a restart. Their instances stay listed meanwhile. Ctrl-C stops it. The
exit code is 1 if the shares stop improving before they are equal.

Python and Rust SDKs cannot be asked. --force closes their connections, and those of clients
that ignore the request; a Python client then gets no pushes for up to 40 s.`,
		Example: "  rollcall clients rebalance\n  rollcall clients rebalance --nodes n4,n5,n6 --rate 200",
	}
	var plan apiv1.RebalancePlan
	cmd.Flags().IntVar(&plan.Rate, "rate", apiv1.DefaultRebalanceRate, "ask this `number` of clients each second")
	cmd.Flags().Float64Var(&plan.Tolerance, "tolerance", apiv1.DefaultRebalanceTolerance, "the `fraction` by which a node may differ from its share")
	cmd.Flags().BoolVar(&plan.Force, "force", false, "disconnect clients that do not move when asked")
	cmd.Flags().StringSliceVar(&plan.Nodes, "nodes", nil, "spread only among the members with these `ids`")
	cli.CompleteFlag(cmd, "nodes", cli.Complete(memberIDs))
	return cli.Remote(cli.AddReason(cmd), func(ctx context.Context, s *cli.Session, _ []string) error {
		run, err := startRebalance(ctx, s, plan)
		if err == nil {
			run, err = awaitRebalance(ctx, s, run)
		}
		if err != nil {
			return err
		}
		if err := s.Print(run, func(t *output.Text) { renderRebalance(t, run) }); err != nil {
			return err
		}
		switch run.State {
		case apiv1.RebalanceDone:
			return nil
		case apiv1.RebalanceStalled:
			return errors.New("the shares stopped improving: a node is away, or clients know only some nodes, " +
				"sit behind a sticky load balancer or ignore the request (see --force)")
		}
		return errors.New("stopped before the shares were equal")
	})
}

func rebalanceRequest(method string, query ...string) api.Request {
	return api.Request{Method: method, Path: api.Path("clients", "rebalance"), Query: api.Query(query...), Local: true}
}

func startRebalance(ctx context.Context, s *cli.Session, plan apiv1.RebalancePlan) (run apiv1.Rebalance, err error) {
	err = s.API.Do(ctx, rebalanceRequest(http.MethodPost, "rate", strconv.Itoa(plan.Rate), "tolerance", fmt.Sprint(plan.Tolerance),
		"force", strconv.FormatBool(plan.Force), "nodes", strings.Join(plan.Nodes, ","), "reason", s.Reason()), &run)
	if len(run.LeftOut) > 0 {
		s.Note("Left out, because they are down or take no gRPC connections: %s", strings.Join(run.LeftOut, ", "))
	}
	return run, err
}

// awaitRebalance follows a run to its end, and stops it when ctx ends.
func awaitRebalance(ctx context.Context, s *cli.Session, run apiv1.Rebalance) (apiv1.Rebalance, error) {
	for heard := time.Now(); run.State == apiv1.RebalanceRunning; {
		var now apiv1.Rebalance
		if !clock.Sleep(ctx, rebalancePoll) {
			err := s.API.Do(context.WithoutCancel(ctx), rebalanceRequest(http.MethodDelete), &now)
			return now, err
		}
		switch err := s.API.Do(ctx, rebalanceRequest(http.MethodGet, "id", run.ID), &now); {
		case ctx.Err() != nil:
		case err != nil:
			return run, fmt.Errorf("follow rebalance %s, which may still run: %w", run.ID, err)
		case now.State != apiv1.RebalanceNone:
			if now.Asked > run.Asked {
				s.Note("Asked %s to move.", output.Count(now.Asked, "client"))
			}
			run, heard = now, time.Now()
		case time.Since(heard) > rebalanceLost:
			return run, fmt.Errorf("rebalance %s is gone: its node has stopped or has begun another", run.ID)
		}
	}
	return run, nil
}

func renderRebalance(t *output.Text, run apiv1.Rebalance) {
	t.Row("NODE", "BEFORE", "CONNECTIONS")
	for _, n := range run.Nodes {
		t.Row(n.ID, n.Before, n.Connections)
	}
}
