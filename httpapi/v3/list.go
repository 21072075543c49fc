package v3

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// hasID reports whether an instance was registered over v1 or gRPC, which assign an id. Only
// these two record an application; v2 and v3 leave it empty.
func hasID(in *registry.Instance) bool { return in.App != "" }

func appendHost(b []byte, key registry.ServiceKey, host registry.Selected) []byte {
	b = append(b, '{')
	if hasID(host.Instance) {
		b = append(encode.AppendString(append(b, `"instanceId":`...), host.ID(key)), ',')
	}
	return encode.AppendFieldsV2(b, key, host.Instance, host.Healthy)
}

func appendHosts(b []byte, key registry.ServiceKey, hosts []registry.Selected) []byte {
	b = append(b, '[')
	for i, host := range hosts {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendHost(b, key, host)
	}
	return append(b, ']')
}

// asItIs shows an instance with its real health.
func asItIs(in *registry.Instance) registry.Selected {
	return registry.Selected{Instance: in, Healthy: in.Healthy}
}

// clientList shows the enabled instances under the protect threshold. As in Nacos 3,
// healthyOnly has no effect.
func (h *Instances) clientList(r *request.Context, key registry.ServiceKey) error {
	if _, err := r.BoundFlag("healthyOnly"); err != nil {
		return err
	}
	service, clusters := h.V2.Reader.Service(key).Served(), r.Optional("clusterName", "")
	return h.V2.Readers.Note(r, readers.Poller(r, key, clusters), service, sendHosts(r, key, service, clusters))
}

func sendHosts(r *request.Context, key registry.ServiceKey, service *registry.Service, clusters string) error {
	var hosts []registry.Selected
	if service != nil {
		if err := r.ReserveList(service); err != nil {
			return err
		}
		query := registry.Query{Clusters: registry.SplitClusters(clusters)}
		hosts = registry.SelectV2(service, query).Hosts
	}
	return r.JSON(append(appendHosts(envelope.Begin(r), key, hosts), '}'))
}

// adminList shows the instances of one cluster or of all, disabled ones too.
func (h *Instances) adminList(r *request.Context, key registry.ServiceKey) error {
	healthyOnly, err := r.BoundFlag("healthyOnly")
	if err != nil {
		return err
	}
	service := h.V2.Reader.Service(key)
	if service == nil {
		return notFound("service " + key.Grouped)
	}
	instances, cluster := service.Instances(), r.Optional("clusterName", "")
	if cluster != "" {
		instances = service.InCluster(cluster)
	}
	if len(instances) == 0 {
		return notFound("cluster " + cmp.Or(request.Shorten(cluster), registry.DefaultCluster))
	}
	if err := r.ReserveBuffer(encode.HostsSize(key, instances)); err != nil {
		return err
	}
	hosts := envelope.Map(instances, asItIs)
	hosts = slices.DeleteFunc(hosts, func(host registry.Selected) bool { return healthyOnly && !host.Healthy })
	return r.JSON(append(appendHosts(envelope.Begin(r), key, hosts), '}'))
}

func notFound(what string) error {
	return envelope.Failure(http.StatusNotFound, envelope.CodeServer, what+" is not found!")
}

func (h *Instances) detail(r *request.Context, key registry.ServiceKey) error {
	address, err := v2.ReadAddressIn(r, key)
	if err != nil {
		return err
	}
	in := h.V2.Reader.Instance(form.AsRegistered(r, key, address).In(key))
	if in == nil {
		return h.V2.NoInstance(key, address.Cluster)
	}
	return r.JSON(append(appendHost(envelope.Begin(r), key, asItIs(in)), '}'))
}
