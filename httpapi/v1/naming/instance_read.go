package naming

import (
	"net/http"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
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
	missing := "no ips found for cluster " + request.Shorten(cluster) + " in service " + key.Grouped
	switch {
	case service == nil && !r.V1Compat2:
		missing = "no service " + key.Grouped + " found!"
	case service == nil:
	case service.Instance(address) != nil:
		return r.JSON(appendDetail(r.Buffer(), key, service.Instance(address)))
	case encode.HasCluster(service, cluster):
		missing = "no matched ip found!"
	}
	if r.V1Compat2 {
		return &request.Error{Status: http.StatusNotFound, Text: missing, Bare: true}
	}
	return request.Failed(missing)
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
	if service == nil {
		return request.Failed("service: " + request.Shorten(key.Grouped) + " not found.")
	}
	b := encode.AppendStatuses(append(r.Buffer(), `{"ips":[`...), service)
	return r.JSON(append(b, "]}"...))
}
