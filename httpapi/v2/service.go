package v2

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/internal/spelling"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Services answer the routes of services and of the health that is set by hand.
type Services struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	// CatchUp waits until this node has applied what was acknowledged anywhere before.
	CatchUp func(context.Context) error
}

// Routes are the routes of services.
func (h *Services) Routes() []request.Route {
	missing, unbound := envelope.Missing("serviceName", "String"), envelope.Unbound("serviceName")
	return []request.Route{
		request.Post(request.V2NamingPrefix+"/service", request.Write, named(missing, h.Create)),
		request.Put(request.V2NamingPrefix+"/service", request.Write, named(missing, h.Update)),
		request.Delete(request.V2NamingPrefix+"/service", request.Write, named(unbound, h.Delete)),
		request.Get(request.V2NamingPrefix+"/service", request.Reads, h.service),
		request.Get(request.V2NamingPrefix+"/service/list", request.Scans, h.list),
		request.Put(request.V2NamingPrefix+"/health", request.Write, named(missing, h.SetHealth)),
		request.Put(request.V2NamingPrefix+"/health/instance", request.Write, named(missing, h.SetHealth)),
		request.Get(request.V2NamingPrefix+"/catalog/instances", request.Reads, h.catalogInstances),
	}
}

// serviceForm reads the service that POST and PUT describe.
func serviceForm(r *request.Context) (spec registry.ServiceSpec, err error) {
	if v := r.Optional("protectThreshold", ""); v != "" {
		if spec.ProtectThreshold, err = request.Threshold(v); err != nil {
			return spec, err
		}
	}
	if _, err = r.BoundFlag("ephemeral"); err != nil { // only Create uses it
		return spec, err
	}
	if spec.Metadata, err = ReadMetadata(r); err != nil {
		return spec, err
	}
	if spec.Selector, err = form.ParseSelector(r.Optional("selector", "")); err != nil {
		return spec, envelope.Failure(http.StatusBadRequest, envelope.CodeSelector, err.Error())
	}
	return spec, nil
}

// Create is POST /service.
func (h *Services) Create(r *request.Context, key registry.ServiceKey) error {
	spec, err := serviceForm(r)
	if err != nil {
		return err
	}
	ephemeral, _ := r.BoundFlag("ephemeral") // checked with the form
	err = envelope.Commit(r, h.Writer, command.ServiceCreate{Key: key, Spec: spec, Ephemeral: ephemeral})
	if errors.Is(err, registry.ErrServiceExists) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeServiceExists,
			"specified service "+key.Grouped+" already exists!")
	}
	return err
}

// Update is PUT: what is left out is reset.
func (h *Services) Update(r *request.Context, key registry.ServiceKey) error {
	spec, err := serviceForm(r)
	if err != nil {
		return err
	}
	return noService(key, envelope.Commit(r, h.Writer, command.ServiceUpdate{Key: key, Spec: spec}))
}

// Delete is DELETE /service; it refuses a service that has instances.
func (h *Services) Delete(r *request.Context, key registry.ServiceKey) error {
	err := envelope.Commit(r, h.Writer, command.ServiceDelete{Key: key})
	if errors.Is(err, registry.ErrServiceNotEmpty) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeServiceDelete,
			"Service "+key.Grouped+" is not empty, can't be delete. Please unregister instance first")
	}
	return noService(key, err)
}

// noService gives an unknown service its text.
func noService(key registry.ServiceKey, err error) error {
	if errors.Is(err, registry.ErrServiceNotFound) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeServiceNotExist,
			"service "+key.Grouped+" not found!")
	}
	return err
}

// IsEphemeral derives the one kind that Nacos gives a service: that of its instances or, without
// any, the kind that it was created with. A service that a registration created is ephemeral.
func IsEphemeral(s *registry.Service) bool {
	if s.Len() == 0 {
		return !s.Manual || s.Ephemeral
	}
	return slices.ContainsFunc(s.Instances(), func(in *registry.Instance) bool { return in.Ephemeral })
}

// service is GET /service.
func (h *Services) service(r *request.Context) error {
	key, err := serviceOf(r, envelope.Unbound("serviceName"))
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return NoService(key)
	}
	b := encode.AppendString(append(envelope.Begin(r), `{"namespace":`...), key.Namespace)
	b = encode.AppendString(append(b, `,"serviceName":`...), key.Name())
	b = encode.AppendString(append(b, `,"groupName":`...), key.Group())
	b = append(b, `,"clusterMap":{`...)
	for i, c := range request.Redacted(r, service).Clusters {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendString(b, c.Name)
		b = encode.AppendString(append(b, `:{"clusterName":`...), c.Name)
		b = encode.AppendChecker(append(b, `,"healthChecker":`...), c.Checker)
		b = encode.AppendMetadata(append(b, `,"metadata":`...), c.Metadata)
		b = append(b, `,"hosts":null}`...)
	}
	b = encode.AppendMetadata(append(b, `},"metadata":`...), service.Metadata)
	b = encode.AppendFloat(append(b, `,"protectThreshold":`...), service.ProtectThreshold)
	b = appendSelectorV2(append(b, `,"selector":`...), service.Selector)
	b = encode.AppendBool(append(b, `,"ephemeral":`...), IsEphemeral(service))
	return r.JSON(append(b, "}}"...))
}

// NoService is the error of reading a service that does not exist.
func NoService(key registry.ServiceKey) error {
	return envelope.Failure(http.StatusBadRequest, envelope.CodeServiceNotExist,
		"service not found, namespace: "+key.Namespace+", serviceName: "+key.Grouped)
}

func appendSelectorV2(b []byte, s registry.Selector) []byte {
	if s.Type != registry.SelectorLabel {
		return append(b, `{"type":"none","contextType":"NONE"}`...)
	}
	b = encode.AppendString(append(b, `{"type":"label","contextType":"CMDB","expression":`...), s.Expression)
	return append(b, '}')
}

// maxPage is the most services that a page of the open API holds.
const maxPage = 500

// list is GET /service/list: the names of a group, sorted.
func (h *Services) list(r *request.Context) error {
	pageNo, err := r.Number("pageNo", 1)
	if err != nil {
		return err
	}
	pageSize, err := r.Number("pageSize", 20)
	if err != nil {
		return err
	}
	filter, err := form.ParseMetadataFilter(r.Optional("selector", ""))
	if err != nil {
		return err
	}
	services := form.Matching(h.Reader.Services(form.Namespace(r)), r.Optional("groupName", registry.DefaultGroup), filter)
	from, to, err := form.PageOf(len(services), pageNo, min(pageSize, maxPage))
	if err != nil {
		return err
	}
	if err := r.ReserveBuffer(encode.NamesSize(services[from:to])); err != nil {
		return err
	}
	b := encode.AppendInt(append(envelope.Begin(r), `{"count":`...), int64(len(services)))
	b = append(b, `,"services":[`...)
	for i, service := range services[from:to] {
		if i > 0 {
			b = append(b, ',')
		}
		b = encode.AppendString(b, service.Key.Name())
	}
	return r.JSON(append(b, "]}}"...))
}

// SetHealth is PUT /health, for instances that nothing checks. As in Nacos a service that
// does not exist is one whose checks still work.
func (h *Services) SetHealth(r *request.Context, key registry.ServiceKey) error {
	address, err := ReadAddressIn(r, key)
	if err != nil {
		return err
	}
	if r.Optional("healthy", "") == "" {
		return envelope.Missing("healthy", "Boolean")
	}
	healthy, err := r.BoundFlag("healthy")
	if err != nil {
		return err
	}
	if !form.Unprobed(h.Reader.Service(key), address.Cluster) {
		if err := h.CatchUp(r.Context()); err != nil {
			return err
		}
	}
	if !form.Unprobed(h.Reader.Service(key), address.Cluster) {
		return envelope.Failure(http.StatusBadRequest, envelope.CodeServer,
			"health check is still working, service: "+key.Grouped+", cluster: "+address.Cluster)
	}
	address, err = spelling.Resolve(r, key, address)
	if err != nil {
		return err
	}
	err = envelope.Commit(r, h.Writer, command.Patch{Key: address.In(key), Healthy: &healthy})
	if errors.Is(err, registry.ErrInstanceNotFound) {
		return envelope.OK(r)
	}
	return err
}
