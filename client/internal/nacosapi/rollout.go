package nacosapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Rollout is how far a change of a service has come.
type Rollout struct {
	Done           bool
	Revision       uint64
	Total, Current int
	Behind         []struct{ Address, App, Reason string }
	Incomplete     []string
	Lost, Warnings []string
}

// AwaitRollout waits a moment for the consumers of a service to hold a revision, 0 for the present one.
// Errors are those of Retry.
func (a *API) AwaitRollout(ctx context.Context, name naming.ServiceName, revision uint64) (out Rollout, err error) {
	hold := min(time.Second, a.opts.Timeout/4)
	if deadline, bounded := ctx.Deadline(); bounded { // so that the last response still names those that are behind
		hold = max(min(hold, time.Until(deadline)/2), 0)
	}
	query := url.Values{
		"namespace": {cmp.Or(a.opts.Namespace, "public")}, "group": {name.Group}, "service": {name.Name},
		"timeout": {hold.Round(time.Millisecond).String()}, "revision": {strconv.FormatUint(revision, 10)},
	}
	// Beyond the hold, a node may wait 2 s for a member that does not respond.
	r, err := a.do(ctx, call{op: "wait", method: http.MethodGet, path: "/api/v1/subscribers/wait", native: name.String(), query: query, hold: hold + 2*time.Second})
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(r.body, &out); err != nil {
		return out, unreadable("wait", r, err)
	}
	return out, nil
}
