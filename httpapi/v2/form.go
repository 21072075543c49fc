package v2

import (
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// serviceOf is the service that a request of the open API names. The name goes without
// its group; dom is no alias here. absent is the refusal of a request without a name.
func serviceOf(r *request.Context, absent error) (registry.ServiceKey, error) {
	name := r.Optional("serviceName", "")
	if name == "" {
		return registry.ServiceKey{}, absent
	}
	key := registry.NewServiceKey(form.Namespace(r), r.Optional("groupName", ""), name)
	if n := strings.Count(name, "@@"); n > 0 {
		refusal := registry.Invalid("serviceName", name, "must be without its group, which groupName names")
		if n == 1 {
			return key, refusal
		}
		// A name with @@ of its own can only be spelled with its group in front, as in v1.
		return key, form.UnlessServiceExists(r, key, refusal)
	}
	return key, registry.ValidateServiceKey(key)
}

// instanceForm reads the service and the instance that a form describes.
func (h *Instances) instanceForm(r *request.Context) (key registry.ServiceKey, spec registry.Spec, err error) {
	if key, err = serviceOf(r, envelope.Missing("serviceName", "String")); err == nil {
		spec, err = h.ReadSpec(r, key)
	}
	return key, spec, err
}

// ReadSpec reads and validates the instance that a form describes, in the order of Nacos' checks.
func (h *Instances) ReadSpec(r *request.Context, key registry.ServiceKey) (spec registry.Spec, err error) {
	if spec.Address, err = ReadAddressIn(r, key); err != nil {
		return spec, err
	}
	if spec.Weight, err = ReadWeight(r); err != nil {
		return spec, err
	}
	if registry.ValidateWeight(spec.Weight) != nil {
		return spec, envelope.Failure(http.StatusBadRequest, envelope.CodeWeight,
			"instance format invalid: The weights range from 0.0 to 10000.0")
	}
	if spec.Healthy, err = r.Flag("healthy", true); err != nil {
		return spec, err
	}
	if spec.Enabled, err = r.Flag("enabled", true); err != nil {
		return spec, err
	}
	if spec.Ephemeral, err = r.Flag("ephemeral", h.Reader.Switches().DefaultInstanceEphemeral); err != nil {
		return spec, err
	}
	if spec.Metadata, err = ReadMetadata(r); err != nil {
		return spec, err
	}
	bad, err := registry.ValidateLoggedSpec(spec)
	h.Timeouts.Warn(key, spec, bad)
	return spec, err
}

// ReadWeight reads the weight, 1 by default. It does not check the range.
func ReadWeight(r *request.Context) (float64, error) {
	text := r.Optional("weight", "1")
	weight, err := request.Double(text)
	if err != nil {
		return 0, request.Illegal(`weight "` + request.Shorten(text) + `": must be a number from 0 to 10000`)
	}
	return weight, nil
}

// ReadKind reads which kind of instance a deregistration names; without `ephemeral`, any.
func ReadKind(r *request.Context) (registry.Kind, error) {
	if r.Optional("ephemeral", "") == "" {
		return registry.AnyKind, nil
	}
	ephemeral, err := r.BoundFlag("ephemeral")
	if ephemeral {
		return registry.KindEphemeral, err
	}
	return registry.KindPersistent, err
}

// ServiceHandler answers a request about the service that it names.
type ServiceHandler func(r *request.Context, key registry.ServiceKey) error

// named resolves the service for a handler; absent refuses a request that names none.
func named(absent error, h ServiceHandler) func(*request.Context) error {
	return func(r *request.Context) error {
		key, err := serviceOf(r, absent)
		if err != nil {
			return err
		}
		return h(r, key)
	}
}

// ReadAddress reads ip, port and cluster of a form.
func ReadAddress(r *request.Context) (a registry.Address, err error) {
	if a.IP = r.Optional("ip", ""); a.IP == "" {
		return a, envelope.Missing("ip", "String")
	}
	text := r.Optional("port", "")
	if text == "" {
		return a, envelope.Missing("port", "Integer")
	}
	if a.Port, err = request.Port(text); err != nil {
		return a, err
	}
	a.Cluster = r.Optional("clusterName", registry.DefaultCluster)
	checked := a.Cluster
	if r.Gin.Request.Method == http.MethodDelete {
		checked = anycluster.ForCheck(checked)
	}
	if !form.AllBytes(checked, "-") {
		return a, envelope.Failure(http.StatusBadRequest, envelope.CodeInstance,
			"Instance 'clusterName' should be characters with only 0-9a-zA-Z-. (current: "+a.Cluster+")")
	}
	return a, registry.ValidateIP(a.IP)
}

// ReadAddressIn is ReadAddress, except that an instance that the service has keeps its ip.
func ReadAddressIn(r *request.Context, key registry.ServiceKey) (registry.Address, error) {
	a, err := ReadAddress(r)
	return a, form.UnlessInstanceExists(r, a.In(key), err)
}

// ReadMetadata reads the metadata of a form.
func ReadMetadata(r *request.Context) (registry.Metadata, error) {
	text, _ := r.Params.Get("metadata")
	m, err := form.ParseMetadata(text)
	if err != nil {
		return nil, envelope.Failure(http.StatusBadRequest, envelope.CodeMetadata, err.Error())
	}
	return m, registry.ValidateMetadata(m)
}

// groupedService is the service of the three routes that take the name with its group.
func groupedService(r *request.Context) (registry.ServiceKey, error) {
	name := r.Optional("serviceName", "")
	if name == "" {
		return registry.ServiceKey{}, envelope.Unbound("serviceName")
	}
	key := registry.ServiceKey{Namespace: form.Namespace(r), Grouped: name}
	if err := form.CheckGrouped(name); err != nil {
		return key, envelope.Failure(http.StatusBadRequest, envelope.CodeInvalid, err.Error())
	}
	return key, registry.ValidateServiceKey(key)
}
