// Package naming answers the routes of instances, services and clusters of Nacos 1, by
// which clients register, beat and read lists. It starts no goroutines.
package naming

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// Services answer the routes of services.
type Services struct {
	// Reader reads the state of this node.
	Reader Reader
	// Writer commits commands.
	Writer request.Proposer
	Pusher SubscriberLister
	// Lists are the rendered lists of instances.
	Lists *encode.Cache
	// CatchUp waits until this node has applied what was acknowledged anywhere before.
	CatchUp func(context.Context) error
	// ReadTimeout bounds how long names are matched against a pattern.
	ReadTimeout time.Duration
}

// SubscriberLister knows the subscribers of UDP pushes. It is safe for concurrent use.
type SubscriberLister interface {
	// Subscribers are those that a query asks for, in order; of this node or of all. It
	// waits for other nodes, as long as ctx at most.
	Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber
}

// Routes are the routes of services.
func (h *Services) Routes() []request.Route {
	return []request.Route{
		request.Post(request.NamingPrefix+"/service", request.Write, h.createService),
		request.Put(request.NamingPrefix+"/service", request.Write, h.updateService),
		request.Delete(request.NamingPrefix+"/service", request.Write, h.deleteService),
		request.Get(request.NamingPrefix+"/service", request.Reads, h.service),
		request.Get(request.NamingPrefix+"/service/list", request.Scans, h.serviceList),
		request.Get(request.NamingPrefix+"/service/names", request.Everywhere, h.serviceNames),
		request.Get(request.NamingPrefix+"/service/subscribers", request.Scans, h.subscribers),
		request.Put(request.NamingPrefix+"/service/checksum", request.Reads, h.serviceChecksum),
	}
}

// createService is POST /service: a service made by hand, which stays when it is empty.
func (h *Services) createService(r *request.Context) error {
	key, err := form.BoundService(r)
	if err != nil {
		return err
	}
	var spec registry.ServiceSpec
	if v := r.Optional("protectThreshold", ""); v != "" {
		if _, err := request.Double(v); err != nil {
			return badFloat(v)
		}
		if spec.ProtectThreshold, err = request.Threshold(v); err != nil {
			return err
		}
	}
	if err := form.CheckNewService(r, key); err != nil {
		return err
	}
	if err := form.ServiceSpec(r, key, &spec); err != nil {
		return err
	}
	err = r.Commit(h.Writer, command.ServiceCreate{Key: key, Spec: spec})
	if errors.Is(err, registry.ErrServiceExists) {
		return request.InNacos2(request.Illegal("specified service already exists, serviceName : "+key.Grouped),
			http.StatusBadRequest, "specified service "+key.Grouped+" already exists!")
	}
	return err
}

// badFloat is the two-link text of a value that Spring cannot convert.
func badFloat(v string) error {
	const prefix = "Failed to convert value of type 'java.lang.String' to required type 'float'; " +
		"nested exception is java.lang.NumberFormatException: "
	cause := "For input string: \"" + request.Shorten(v) + "\""
	return request.Failed(prefix + cause + ";caused: " + cause)
}

// updateService is PUT /service. It replaces all settings: what is left out is reset.
func (h *Services) updateService(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	text, err := r.Required("protectThreshold")
	if err != nil {
		return err
	}
	var spec registry.ServiceSpec
	if spec.ProtectThreshold, err = request.Threshold(text); err != nil {
		return err
	}
	if err := form.ServiceSpec(r, key, &spec); err != nil {
		return err
	}
	err = r.Commit(h.Writer, command.ServiceUpdate{Key: key, Spec: spec})
	if errors.Is(err, registry.ErrServiceNotFound) {
		return request.Raised(http.StatusBadRequest, "service "+key.Grouped+" not found!")
	}
	return err
}

// deleteService is DELETE /service; a service with instances stays, as in Nacos 2.
func (h *Services) deleteService(r *request.Context) error {
	key, err := form.BoundService(r)
	if err != nil {
		return err
	}
	if err := registry.ValidateServiceKey(key); err != nil {
		return err
	}
	err = r.Commit(h.Writer, command.ServiceDelete{Key: key})
	switch {
	case errors.Is(err, registry.ErrServiceNotFound):
		return request.InNacos2(request.Illegal("specified service not exist, serviceName : "+key.Grouped),
			http.StatusBadRequest, "service "+key.Grouped+" not found!")
	case errors.Is(err, registry.ErrServiceNotEmpty):
		return request.InNacos2(request.Illegal("specified service has instances, serviceName : "+key.Grouped),
			http.StatusBadRequest, "Service "+key.Grouped+" is not empty, can't be delete. Please unregister instance first")
	}
	return err
}

// serviceAnswer is a service with its settings and clusters.
type serviceAnswer struct {
	Name             string          `json:"name"`
	Namespace        string          `json:"namespaceId"`
	ProtectThreshold encode.Float    `json:"protectThreshold"`
	Metadata         encode.Metadata `json:"metadata"`
	Selector         json.RawMessage `json:"selector"`
	Group            string          `json:"groupName"`
	Clusters         []clusterAnswer `json:"clusters"`
}

type clusterAnswer struct {
	Name     string          `json:"name"`
	Checker  encode.Checker  `json:"healthChecker"`
	Metadata encode.Metadata `json:"metadata"`
}

// service is GET /service: settings and clusters, no instances.
func (h *Services) service(r *request.Context) error {
	key, err := form.BoundService(r)
	if err != nil {
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return request.InNacos2(request.Failed("service "+request.Shorten(key.Grouped)+" is not found!"),
			http.StatusBadRequest, "service not found, namespace: "+request.Shorten(key.Namespace)+", serviceName: "+request.Shorten(key.Grouped))
	}
	answer := serviceAnswer{
		Name: key.Name(), Namespace: key.Namespace, ProtectThreshold: encode.Float(service.ProtectThreshold),
		Metadata: encode.Metadata(service.Metadata), Selector: encode.V1Selector(service.Selector, r.V1Compat2), Group: key.Group(),
		Clusters: make([]clusterAnswer, 0, len(service.Clusters)),
	}
	for _, c := range request.Redacted(r, service).Clusters {
		answer.Clusters = append(answer.Clusters, clusterAnswer{c.Name, encode.Checker(c.Checker), encode.Metadata(c.Metadata)})
	}
	return request.Answer(r, answer)
}

// serviceChecksum is PUT /service/checksum, a read despite its verb.
func (h *Services) serviceChecksum(r *request.Context) error {
	key, err := form.RequiredServiceUnchecked(r)
	if err != nil {
		return err
	}
	if err := h.CatchUp(r.Context()); err != nil { // PUT: the client has just written, perhaps elsewhere
		return err
	}
	service := h.Reader.Service(key)
	if service == nil {
		return request.Failed("serviceName not found: " + request.Shorten(key.Grouped))
	}
	b := encode.AppendString(append(r.Buffer(), `{"checksum":`...), h.Lists.Checksum(service.Served()))
	return r.JSON(append(b, '}'))
}
