package api

import (
	"context"
	"net/http"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// CensusHold is how long a node may wait for a silent member when it counts consumers.
const CensusHold = 4 * time.Second

// Plan asks what some changes would do. With strict, it needs a leader whatever Config.Stale says.
func (c *Client) Plan(ctx context.Context, request apiv1.PlanRequest, strict bool) (plan apiv1.DrainPlan, err error) {
	if request.Changes == nil {
		request.Changes = []apiv1.PlannedChange{}
	}
	r := Request{Method: http.MethodPost, Path: Path("plan"), Body: request, Repeatable: true, Hold: CensusHold}
	if strict || !c.cfg.Stale {
		r.Query = Query("consistency", "linearizable")
	}
	err = c.Do(ctx, r, &plan)
	return plan, err
}
