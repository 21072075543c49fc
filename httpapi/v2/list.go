package v2

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// detail is GET /instance. The open API gives no instance an id.
func (h *Instances) detail(r *request.Context) error {
	key, err := serviceOf(r, envelope.Unbound("serviceName"))
	if err != nil {
		return err
	}
	for _, name := range []string{"ip", "port"} {
		if r.Optional(name, "") == "" {
			return envelope.Unbound(name)
		}
	}
	address, err := ReadAddressIn(r, key)
	if err != nil {
		return err
	}
	in := h.Reader.Instance(form.AsRegistered(r, key, address).In(key))
	if in == nil {
		return h.NoInstance(key, address.Cluster)
	}
	b := encode.AppendString(append(envelope.Begin(r), `{"serviceName":`...), key.Grouped)
	b = encode.AppendString(append(b, `,"ip":`...), in.IP)
	b = encode.AppendInt(append(b, `,"port":`...), int64(in.Port))
	b = encode.AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = encode.AppendDouble(append(b, `,"weight":`...), in.Weight)
	b = encode.AppendBool(append(b, `,"healthy":`...), in.Healthy)
	if b = append(b, `,"instanceId":`...); in.InstanceID == "" {
		b = append(b, "null"...)
	} else {
		b = encode.AppendString(b, in.InstanceID)
	}
	b = encode.AppendMetadata(append(b, `,"metadata":`...), in.Metadata)
	return r.JSON(append(b, "}}"...))
}

// list is GET /instance/list, with the same object for an unknown service.
func (h *Instances) list(r *request.Context) error {
	key, err := serviceOf(r, envelope.Unbound("serviceName"))
	if err != nil {
		return err
	}
	healthyOnly, err := r.Flag("healthyOnly", false)
	if err != nil {
		return err
	}
	view := encode.View{Clusters: r.Optional("clusterName", ""), HealthyOnly: healthyOnly}
	service := h.Reader.Service(key).Served()
	reader, err := h.subscribe(r, key, view.Clusters, service)
	if err != nil {
		return err
	}
	return h.Readers.Note(r, reader, service, h.sendList(r, key, service, view))
}

func (h *Instances) sendList(r *request.Context, key registry.ServiceKey, service *registry.Service, view encode.View) error {
	var selection registry.Selection
	var stamp int64
	if err := r.ReserveList(service); err != nil {
		return err
	}
	if service != nil {
		selection, stamp = registry.SelectV2(service, view.Query()), service.Stamp
	}
	b := encode.AppendString(append(envelope.Begin(r), `{"name":`...), key.Grouped)
	b = encode.AppendString(append(b, `,"groupName":`...), key.Group())
	b = encode.AppendString(append(b, `,"clusters":`...), view.Clusters)
	b = encode.AppendInt(append(b, `,"cacheMillis":`...), int64(h.Reader.Switches().DefaultPushCacheMillis))
	b = append(b, `,"hosts":[`...)
	for i, host := range selection.Hosts {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendHostV2(b, key, host.Instance, host.Healthy)
	}
	b = encode.AppendInt(append(b, `],"lastRefTime":`...), stamp)
	b = encode.AppendBool(append(b, `,"checksum":"","allIPs":false,"reachProtectionThreshold":`...), selection.Protected)
	return r.JSON(append(b, `,"valid":true}}`...))
}

// subscribe makes the client of a list a subscriber, when it asks for pushes. They name the
// service with its group for every client, as all answers of the open API do.
func (h *Instances) subscribe(r *request.Context, key registry.ServiceKey, clusters string, told *registry.Service) (consumers.Identity, error) {
	sub, wanted, err := form.Subscriber(r, key, clusters, form.PushNamesV2)
	if err != nil || !wanted {
		return readers.Poller(r, key, clusters), err
	}
	sub.Grouped = true
	h.Pusher.Subscribe(sub, told)
	return consumers.Subscribed(sub), nil
}

// statuses is GET /instance/statuses/{key}: no envelope, and no error for an unknown
// service.
func (h *Instances) statuses(r *request.Context) error {
	key := form.StatusKey(form.PathKey(r))
	if err := form.CheckGrouped(key.Grouped); err != nil {
		return err
	}
	b := append(r.Buffer(), `{"ips":[`...)
	if service := h.Reader.Service(key); service != nil {
		b = encode.AppendStatuses(b, service)
	}
	return r.JSON(append(b, "]}"...))
}
