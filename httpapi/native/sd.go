package native

import (
	"iter"
	"net"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/internal/promsd"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// labelPrefix marks labels that Prometheus drops after relabeling.
const labelPrefix = "__meta_rollcall_"

// targets answers in the format of Prometheus' HTTP service discovery, which has no paging.
// Unhealthy and disabled instances are included: a target that vanished could not raise an alert.
// A mirror is left out unless the request names it, or both sites would scrape every instance.
func (h instances) targets(c *rest.Call, f *InstanceFilter) (iter.Seq[apiv1.TargetGroup], error) {
	scope := promsd.Scope{Namespace: f.Namespace, Group: f.Group, Service: f.Service}
	if f.grouped() != "" {
		key := registry.NewServiceKey(f.Namespace, f.Group, f.Service)
		scope.Group, scope.Service = key.Group(), key.FullName()
	}
	if len(h.servicesIn(c, f.Scope)) == 0 && !promsd.MayReadSome(c.Request, h.State.Accounts(), scope) {
		return nil, rest.Errorf(apiv1.CodeForbidden, "%s may read none of these services: ask an administrator", c.Request.Caller.Name)
	}
	mirrors := h.mirrorsByNamespace()
	delete(mirrors, f.Namespace)
	return func(yield func(apiv1.TargetGroup) bool) {
		for p := range h.instancesIn(c, f) {
			if _, foreign := mirrors[p.service.Namespace]; foreign {
				continue
			}
			if !yield(targetOf(p)) {
				return
			}
		}
	}, nil
}

func targetOf(p placed) apiv1.TargetGroup {
	ip, port := registry.BareIP(p.IP), strconv.Itoa(int(p.Port))
	labels := map[string]string{
		labelPrefix + "namespace": p.service.Namespace,
		labelPrefix + "group":     p.service.Group(),
		labelPrefix + "service":   p.service.FullName(),
		labelPrefix + "cluster":   p.Cluster,
		labelPrefix + "ip":        ip,
		labelPrefix + "port":      port,
		labelPrefix + "healthy":   strconv.FormatBool(p.Healthy),
		labelPrefix + "enabled":   strconv.FormatBool(p.Enabled),
	}
	for _, pair := range p.Metadata {
		labels[labelPrefix+"metadata_"+promsd.LabelPart(pair.Key)] = pair.Value
	}
	return apiv1.TargetGroup{Targets: []string{net.JoinHostPort(ip, port)}, Labels: labels}
}
