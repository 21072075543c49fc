package native

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

type disableQuery struct {
	rest.ServiceRef
	Cluster string `query:"cluster" doc:"Any by default."`
	IP      string `query:"ip" required:"true" example:"10.0.0.1"`
	Port    uint16 `query:"port" required:"true" minimum:"1" maximum:"65535" example:"8080"`
	apiv1.WaitQuery
}

// disable is a provider's stop hook. It changes the instance as an update through the Nacos API does, and not with a
// drain, which would outlive a killed process and exclude the next one at its address.
func (h instances) disable(c *rest.Call, q *disableQuery) (out apiv1.Rollout, err error) {
	w, err := h.waitFrom(c, q.WaitQuery)
	if err := cmp.Or(err, registry.ValidateIP(q.IP)); err != nil {
		return out, err
	}
	if err := c.Request.CatchUp(c); err != nil {
		return out, err
	}
	service := q.ServiceKey()
	change := &waiting.Services{Keys: []registry.ServiceKey{service}, Instances: waits.Targets{{Cluster: q.Cluster, IP: q.IP, Port: q.Port}}}
	for _, in := range cmp.Or(h.State.Service(service), new(registry.Service)).Instances() {
		if !change.Instances.Has(in.Address) {
			continue
		}
		change.Found = true
		_, err := c.Commit(command.Patch{Key: in.In(service), Enabled: new(false), Named: command.FieldAddress | command.FieldEnabled})
		if err == nil {
			err = h.endForcedEnable(c, in.In(service))
		}
		hasLeft := errors.Is(err, registry.ErrInstanceNotFound) || errors.Is(err, registry.ErrServiceNotFound)
		if err != nil && !hasLeft {
			return out, err
		}
	}
	out, err = w.Run(change)
	switch {
	case err != nil, out.Done:
		return out, err
	case out.FailureCode == apiv1.FailureUnknownInstance:
		return out, rest.Errorf(apiv1.CodeNotFound, "%s", out.Failure)
	case out.Failure != "":
		return out, rest.Errorf(apiv1.CodeConflict, "consumers may still call the instance: %s", out.Failure)
	}
	return out, rest.Errorf(apiv1.CodeConflict, "the instance is disabled, but after %s consumers may still call it: %s", q.Timeout, awaited(out))
}

// endForcedEnable takes enabled=true out of an override, which would keep a stopping process in traffic.
func (h instances) endForcedEnable(c *rest.Call, key registry.InstanceKey) error {
	forces := func(o *registry.Override) bool { return o != nil && o.Enabled != nil && *o.Enabled }
	if !forces(h.Inspector.Override(key)) {
		return nil
	}
	_, err := drains(h).change(c, key, command.OverrideSet{KeepsValues: true}, func(old *registry.Override) (*registry.Override, string) {
		if !forces(old) {
			return old, ""
		}
		if rest, left := old.Undrained(); left {
			return &rest, ""
		}
		return nil, ""
	})
	return err
}

// awaited says what a wait without a result lacks.
func awaited(r apiv1.Rollout) string {
	var causes []string
	for _, c := range r.Behind {
		causes = append(causes, fmt.Sprintf("%s (%s): %s", c.Address, c.Agent, apiv1.ReasonText(c.Reason)))
	}
	if unnamed := r.Total - r.Current - len(r.Behind); unnamed > 0 {
		causes = append(causes, fmt.Sprintf("%d not named", unnamed))
	}
	return strings.Join(append(causes, r.Incomplete...), "; ")
}
