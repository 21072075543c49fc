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

	noMajority = "this node cannot reach a majority, so it cannot tell what consumers hold"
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
	apiv1.WaitQuery
	// The authorizer reads an SDK's signature.
	AccessKey string `query:"ak" hidden:"true"`
	Data      string `query:"data" hidden:"true"`
	Signature string `query:"signature" hidden:"true"`
}

// addTargets gives a request its services and instances.
func (q *waitQuery) addTargets(r *waits.Request) error {
	for _, name := range q.Services {
		key := registry.NewServiceKey(q.Namespace, q.Group, name)
		if err := registry.ValidateServiceKey(key); err != nil {
			return err
		}
		r.Services = append(r.Services, key)
	}
	slices.SortFunc(r.Services, registry.ServiceKey.Compare)
	r.Services = slices.Compact(r.Services)
	for _, text := range q.Instances {
		ip, port, _ := splitAddress(text)
		if registry.ValidateIP(ip) != nil {
			return registry.Invalid("instance", text, "must be IP:PORT or an IP, such as 10.0.0.1:8080")
		}
		r.Instances = append(r.Instances, registry.Address{Cluster: q.Cluster, IP: ip, Port: port})
	}
	if q.Cluster != "" && len(r.Instances) == 0 {
		return registry.Invalid("cluster", q.Cluster, "needs the parameter instance")
	}
	return nil
}

// waitRequest is a request without its services.
func (a *API) waitRequest(c *rest.Call, q apiv1.WaitQuery) (r waits.Request, err error) {
	if a.Waits == nil {
		return r, registry.ErrUnsupported.Because("this node does not know what consumers hold")
	}
	r = waits.Request{Revision: q.Revision, Caller: cmp.Or(c.Request.Caller.Name, c.Request.ClientAddress()), MayRead: c.MayRead}
	r.Timeout, err = time.ParseDuration(q.Timeout)
	if err != nil || r.Timeout < 0 || r.Timeout > maxWait {
		return r, registry.Invalid("timeout", q.Timeout, "must be a duration from 0s to 5m, such as 30s")
	}
	r.Ignore, err = waits.ParseIgnore(c.Request.Gin.Request.URL.Query()["ignore"])
	return r, err
}

func (h subscribers) wait(c *rest.Call, q *waitQuery) (apiv1.Rollout, error) {
	// The decoder drops a parameter whose first value is empty, as a hook sends it for a variable that is not set.
	q.Instances = c.Request.Gin.Request.URL.Query()["instance"]
	r, err := h.waitRequest(c, q.WaitQuery)
	if err := cmp.Or(q.addTargets(&r), err); err != nil {
		return apiv1.Rollout{}, err
	}
	for _, key := range r.Services {
		if !c.MayRead(key) && !c.May(auth.Write, auth.Service(key)) {
			return apiv1.Rollout{}, rest.Errorf(apiv1.CodeForbidden, "%s may neither read nor change %s: ask an administrator", c.Request.Caller.Name, key)
		}
	}
	return h.awaitEverywhere(c, r, q)
}

// awaitEverywhere waits in this cluster and in those that mirror the services.
func (h subscribers) awaitEverywhere(c *rest.Call, r waits.Request, q *waitQuery) (out apiv1.Rollout, err error) {
	w := apiv1.LinkWait{Namespace: r.Services[0].Namespace, Instances: q.Instances, InCluster: q.Cluster, Limit: q.Limit}
	for _, key := range r.Services {
		w.Services = append(w.Services, key.Grouped)
	}
	others, err := h.cross(c, &r, w)
	if err != nil {
		return out, err
	}
	defer others.stop()
	result, err := h.await(c, r)
	if err != nil {
		return out, err
	}
	report := waitReport{api: h.API, call: c, request: &r, Result: &result}
	out = report.rollout(q.Limit)
	others.join(&out)
	if out.Done && r.Removes() && len(others.parts) > 0 {
		err = report.recheck(&out, others.began)
	}
	return out, err
}

// extendDeadlines lets the response to a wait come after its timeout.
func extendDeadlines(c *rest.Call, timeout time.Duration) {
	rc := http.NewResponseController(c.Request.Gin.Writer)
	_, _ = rc.SetReadDeadline(time.Time{}), rc.SetWriteDeadline(time.Now().Add(timeout+waitMargin)) // a writer without deadlines has none to move
}

func (a *API) await(c *rest.Call, r waits.Request) (waits.Result, error) {
	if err := c.Request.Reserve(serviceBytes * (len(a.fallbacks().WithBorrowers(r.Services)) - 1)); err != nil {
		return waits.Result{}, err
	}
	extendDeadlines(c, r.Timeout)
	result, err := a.Waits.Await(c, r)
	if err != nil {
		return result, request.LateRead(err, noMajority)
	}
	return result, nil
}
