package native

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	maxWait = 5 * time.Minute
	// waitMargin is what the last look and the response may take beyond a wait.
	waitMargin = 20 * time.Second
)

// waiter waits for consumers, and knows what their lists contain; package reach documents the methods.
type waiter interface {
	Await(context.Context, waits.Request) (waits.Result, error)
	History(registry.ServiceKey) *consumers.History
}

// waitQuery does not embed rest.ServiceRef: the permission to change the service is enough.
type waitQuery struct {
	Namespace string   `query:"namespace" default:"public"`
	Group     string   `query:"group" default:"DEFAULT_GROUP"`
	Services  []string `query:"service,explode" required:"true" minItems:"1" maxItems:"256" example:"orders" doc:"NAME or GROUP@@NAME. Repeat it for several."`
	Instances []string `query:"instance,explode" maxItems:"64" doc:"IP:PORT, or an IP for all its ports: wait until nobody can call it. Without it, the wait is for all changes so far."`
	Cluster   string   `query:"cluster" doc:"That of the instances; any by default."`
	Ignore    []string `query:"ignore,explode" maxItems:"32" doc:"Consumers to leave out: silent, app=NAME, agent=NAME or network=CIDR. A name may contain *."`
	Timeout   string   `query:"timeout" default:"30s" example:"10s" doc:"Up to 5m. With 0s the response is the present progress."`
	Revision  uint64   `query:"revision" doc:"The index of a change, or the revision of an earlier response; by default every change so far."`
	Limit     int      `query:"limit" default:"20" minimum:"0" maximum:"1000" doc:"How many of the consumers that are behind or left out are named."`
	// The authorizer reads an SDK's signature.
	AccessKey string `query:"ak" hidden:"true"`
	Data      string `query:"data" hidden:"true"`
	Signature string `query:"signature" hidden:"true"`
}

func (q *waitQuery) request() (r waits.Request, err error) {
	for _, name := range q.Services {
		key := registry.NewServiceKey(q.Namespace, q.Group, name)
		if err := registry.ValidateServiceKey(key); err != nil {
			return r, err
		}
		r.Services = append(r.Services, key)
	}
	slices.SortFunc(r.Services, registry.ServiceKey.Compare)
	r.Services, r.Revision = slices.Compact(r.Services), q.Revision
	for _, text := range q.Instances {
		ip, port, _ := splitAddress(text)
		if registry.ValidateIP(ip) != nil {
			return r, registry.Invalid("instance", text, "must be IP:PORT or an IP, such as 10.0.0.1:8080")
		}
		r.Instances = append(r.Instances, registry.Address{Cluster: q.Cluster, IP: ip, Port: port})
	}
	if q.Cluster != "" && len(r.Instances) == 0 {
		return r, registry.Invalid("cluster", q.Cluster, "needs the parameter instance")
	}
	r.Timeout, err = time.ParseDuration(q.Timeout)
	if err != nil || r.Timeout < 0 || r.Timeout > maxWait {
		return r, registry.Invalid("timeout", q.Timeout, "must be a duration from 0s to 5m, such as 30s")
	}
	r.Ignore, err = waits.ParseIgnore(q.Ignore)
	return r, err
}

func (h subscribers) wait(c *rest.Call, q *waitQuery) (apiv1.Rollout, error) {
	// The decoder drops a parameter whose first value is empty, as a hook sends it for a variable that is not set.
	given := c.Request.Gin.Request.URL.Query()
	q.Instances, q.Ignore = given["instance"], given["ignore"]
	r, err := q.request()
	if err != nil {
		return apiv1.Rollout{}, err
	}
	for _, key := range r.Services {
		if !c.MayRead(key) && !c.May(auth.Write, auth.Service(key)) {
			return apiv1.Rollout{}, rest.Errorf(apiv1.CodeForbidden, "%s may neither read nor change %s: ask an administrator", c.Request.Caller.Name, key)
		}
	}
	if h.Waits == nil {
		return apiv1.Rollout{}, registry.ErrUnsupported.Because("this node does not know what consumers hold")
	}
	r.Caller, r.MayRead = cmp.Or(c.Request.Caller.Name, c.Request.ClientAddress()), c.MayRead
	rc := http.NewResponseController(c.Request.Gin.Writer)
	_, _ = rc.SetReadDeadline(time.Time{}), rc.SetWriteDeadline(time.Now().Add(r.Timeout+waitMargin)) // a writer without deadlines has none to move
	result, err := h.Waits.Await(c, r)
	if err != nil {
		return apiv1.Rollout{}, request.LateRead(err, "this node cannot reach a majority, so it cannot tell what consumers hold")
	}
	return waitReport{h.API, c, &r, &result}.rollout(q.Limit), nil
}
