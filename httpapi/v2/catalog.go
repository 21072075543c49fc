package v2

import (
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// catalogInstances is GET /catalog/instances, the one route of the open API whose
// missing parameters are told in a bare text.
func (h *Services) catalogInstances(r *request.Context) error {
	for _, name := range []string{"pageNo", "pageSize"} {
		if r.Optional(name, "") == "" {
			return &request.Error{Status: http.StatusBadRequest, Text: "Parameter '" + name + "' is missing", Bare: true, Plain: true}
		}
	}
	pageNo, err := r.Number("pageNo", 1)
	if err != nil {
		return err
	}
	pageSize, err := r.Number("pageSize", 20)
	if err != nil {
		return err
	}
	service := h.Reader.Service(form.Service(r))
	if service == nil {
		return r.JSON(append(r.Buffer(), `{"count":0}`...))
	}
	kept, err := wanted(r, service.Instances())
	if err != nil {
		return err
	}
	from, to, err := form.PageOf(len(kept), pageNo, pageSize)
	if err != nil {
		return err
	}
	if err := r.ReserveBuffer(encode.HostsSize(service.Key, kept[from:to])); err != nil {
		return err
	}
	b := append(r.Buffer(), `{"instances":[`...)
	for i, in := range kept[from:to] {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendHostV2(b, service.Key, in, in.Healthy)
	}
	b = encode.AppendInt(append(b, `],"count":`...), int64(len(kept)))
	return r.JSON(append(b, '}'))
}

// wanted are the instances that healthyOnly and enabledOnly leave.
func wanted(r *request.Context, all []*registry.Instance) (kept []*registry.Instance, err error) {
	healthyOnly, err := r.Flag("healthyOnly", false)
	if err != nil {
		return nil, err
	}
	enabledOnly, err := r.Flag("enabledOnly", false)
	if err != nil {
		return nil, err
	}
	for _, in := range all {
		if (in.Healthy || !healthyOnly) && (in.Enabled || !enabledOnly) {
			kept = append(kept, in)
		}
	}
	return kept, nil
}
