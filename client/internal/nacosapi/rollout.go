package nacosapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Consumer is one in the result of a wait.
type Consumer struct{ Address, App, Agent, Reason, LeftOutAs string }

// Rollout is how far a change of a service has come.
type Rollout struct {
	Done            bool
	Failure         string
	Revision        uint64
	Total, Current  int
	Behind, LeftOut []Consumer
	LeftOutTotal    int
	Incomplete      []string
	Lost, Warnings  []string
}

// Wait is what to wait for.
type Wait struct {
	Name naming.ServiceName
	// Revision 0 is the present one.
	Revision uint64
	// Instance, unless nil, is the one that nobody is to call.
	Instance *naming.Key
	Ignore   []string
	// Timeout is that of the whole wait, by which the server gives consumers time to reconnect.
	Timeout time.Duration
}

// AwaitRollout waits a moment for the consumers of a service. Errors are those of Retry.
func (a *API) AwaitRollout(ctx context.Context, w Wait) (out Rollout, err error) {
	name := w.Name
	hold := time.Second                               // enough for a new subscriber to acknowledge its first push
	if deadline, bounded := ctx.Deadline(); bounded { // so that the last response still names those that are behind
		hold = max(min(hold, time.Until(deadline)/2), 0)
	}
	query := url.Values{
		"namespace": {cmp.Or(a.opts.Namespace, "public")}, "group": {name.Group}, "service": {name.Name},
		"timeout": {hold.Round(time.Millisecond).String()}, "revision": {strconv.FormatUint(w.Revision, 10)}, "ignore": w.Ignore,
	}
	if k := w.Instance; k != nil {
		query.Set("instance", net.JoinHostPort(strings.Trim(k.IP, "[]"), strconv.Itoa(k.Port)))
		query.Set("cluster", k.Cluster)
	}
	header := map[string]string{"X-Rollcall-Wait-Timeout": w.Timeout.Round(time.Millisecond).String()}
	// Beyond the hold, a node may need two looks of 2 s at a member that does not respond.
	r, err := a.do(ctx, call{op: "wait", method: http.MethodGet, path: "/api/v1/subscribers/wait", native: name.String(), query: query, header: header, hold: hold + 4*time.Second})
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(r.body, &out); err != nil {
		return out, unreadable("wait", r, err)
	}
	return out, nil
}
