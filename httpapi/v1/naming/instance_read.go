package naming

import (
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// detail is GET /instance. It shows the real health, whatever the protect rule says.
func (h *Instances) detail(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	cluster := r.Optional("clusterName", registry.DefaultCluster)
	address, err := form.Address(r, cluster)
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	address = spelling.In(service, address)
	switch {
	case service == nil && !r.V1Compat2:
		return request.Failed("no service " + key.Grouped + " found!")
	case service == nil || service.Instance(address) == nil:
		return request.Raised(http.StatusNotFound, noInstance(service, key, cluster))
	}
	return r.JSON(appendDetail(r.Buffer(), key, service.Instance(address)))
}

// noInstance is Nacos' text for an instance that a service, which may be nil, does not have.
func noInstance(service *registry.Service, key registry.ServiceKey, cluster string) string {
	if service != nil && encode.HasCluster(service, cluster) {
		return "no matched ip found!"
	}
	return "no ips found for cluster " + request.Shorten(cluster) + " in service " + key.Grouped
}

func appendDetail(b []byte, key registry.ServiceKey, in *registry.Instance) []byte {
	b = encode.AppendString(append(b, `{"service":`...), key.Grouped)
	b = encode.AppendString(append(b, `,"ip":`...), in.IP)
	b = encode.AppendInt(append(b, `,"port":`...), int64(in.Port))
	b = encode.AppendString(append(b, `,"clusterName":`...), in.Cluster)
	b = encode.AppendDouble(append(b, `,"weight":`...), in.Weight)
	b = strconv.AppendBool(append(b, `,"healthy":`...), in.Healthy)
	b = encode.AppendString(append(b, `,"instanceId":`...), in.ID(key))
	b = encode.AppendMetadata(append(b, `,"metadata":`...), in.Metadata)
	return append(b, '}')
}

// statuses is GET /instance/statuses: every instance of a service with its real health.
// key is `[namespace##]group@@name`, unlike everywhere else.
func (h *Instances) statuses(r *request.Context) error {
	text, err := r.Bound("key")
	if err != nil {
		return err
	}
	key := form.StatusKey(text)
	if err := form.CheckGrouped(key.Grouped); err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil && r.V1Compat2 {
		return r.JSON(append(r.Buffer(), `{"ips":[]}`...))
	}
	if service == nil {
		return request.Failed("service: " + request.Shorten(key.Grouped) + " not found.")
	}
	b := encode.AppendStatuses(append(r.Buffer(), `{"ips":[`...), service)
	return r.JSON(append(b, "]}"...))
}
