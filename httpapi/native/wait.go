package native

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

const maxWait = 5 * time.Minute

// waitQuery does not embed rest.ServiceRef: the permission to change the service is enough.
type waitQuery struct {
	Namespace string   `query:"namespace" default:"public"`
	Group     string   `query:"group" default:"DEFAULT_GROUP"`
	Services  []string `query:"service,explode" required:"true" minItems:"1" maxItems:"256" example:"orders" doc:"NAME or GROUP@@NAME. Repeat it for several."`
	Instances []string `query:"instance,explode" maxItems:"64" doc:"IP:PORT, or an IP for all its ports: wait until nobody can call it. Without it, the check covers all changes so far."`
	Cluster   string   `query:"cluster" doc:"That of the instances; any by default."`
	Known     bool     `header:"X-Rollcall-Wait-Known" doc:"Send it when you ask again after a response with a revision and no failure. A busy service may have forgotten an instance that has left."`
	apiv1.WaitQuery
	// The authorizer reads an SDK's signature.
	AccessKey string `query:"ak" hidden:"true"`
	Data      string `query:"data" hidden:"true"`
	Signature string `query:"signature" hidden:"true"`
}

// change parses the services and instances.
func (q *waitQuery) change() (*waiting.Services, error) {
	s := &waiting.Services{Found: q.Known}
	for _, name := range q.Services {
		key := registry.NewServiceKey(q.Namespace, q.Group, name)
		if err := registry.ValidateServiceKey(key); err != nil {
			return nil, err
		}
		s.Keys = append(s.Keys, key)
	}
	slices.SortFunc(s.Keys, registry.ServiceKey.Compare)
	s.Keys = slices.Compact(s.Keys)
	for _, text := range q.Instances {
		ip, port, _ := splitAddress(text)
		if registry.ValidateIP(ip) != nil {
			return nil, registry.Invalid("instance", text, "must be IP:PORT or an IP, such as 10.0.0.1:8080 or [fd00::1]:8080")
		}
		s.Instances = append(s.Instances, registry.Address{Cluster: q.Cluster, IP: ip, Port: port})
	}
	if q.Cluster != "" && len(s.Instances) == 0 {
		return nil, registry.Invalid("cluster", q.Cluster, "needs the parameter instance")
	}
	return s, nil
}

// newWait is a wait without its timeout.
func (a *API) newWait(c *rest.Call, ignore []string, limit int) (*waiting.Wait, error) {
	rules, err := waits.ParseIgnore(ignore)
	if err != nil {
		return nil, err
	}
	node := waiting.Node{
		State: a.State, Reach: a.Reach, Links: a.Links,
		Events: a.Inspector.Events, Standing: a.Inspector.StandingDrains, Fallbacks: a.Inspector.Fallbacks, Now: a.Now,
	}
	r := waits.Request{Ignore: rules, Caller: cmp.Or(c.Request.Caller.Name, c.Request.ClientAddress()), MayRead: c.MayRead}
	return &waiting.Wait{Node: node, Call: c, Names: a.view(c), Request: r, Ignore: ignore, Limit: limit}, nil
}

// waitFrom parses the parameters that all waits take.
func (a *API) waitFrom(c *rest.Call, q apiv1.WaitQuery) (*waiting.Wait, error) {
	w, err := a.newWait(c, c.Request.Gin.Request.URL.Query()["ignore"], q.Limit)
	if err != nil {
		return nil, err
	}
	timeout, err := time.ParseDuration(q.Timeout)
	if err != nil || timeout < 0 || timeout > maxWait {
		return nil, registry.Invalid("timeout", q.Timeout, "must be a duration from 0s to 5m, such as 30s")
	}
	whole, err := time.ParseDuration(cmp.Or(q.WholeTimeout, "0s"))
	if err != nil || whole < 0 {
		return nil, registry.Invalid(apiv1.WholeTimeoutHeader, q.WholeTimeout, "must be a duration, such as 60s")
	}
	w.Request.Timeout = min(max(whole, timeout), maxWait)
	w.Request.Spent = w.Request.Timeout - timeout
	w.Request.Revision = q.Revision
	return w, nil
}

func (h subscribers) wait(c *rest.Call, q *waitQuery) (out apiv1.Rollout, err error) {
	// The decoder drops a parameter whose first value is empty, as a hook sends it for a variable that is not set.
	q.Instances = c.Request.Gin.Request.URL.Query()["instance"]
	change, err := q.change()
	if err != nil {
		return out, err
	}
	w, err := h.waitFrom(c, q.WaitQuery)
	if err != nil {
		return out, err
	}
	for _, key := range change.Keys {
		if !c.MayRead(key) && !c.May(auth.Write, auth.Service(key)) {
			return out, rest.Errorf(apiv1.CodeForbidden, "%s may neither read nor change %s: ask an administrator", c.Request.Caller.Name, key)
		}
	}
	return w.Run(change)
}
