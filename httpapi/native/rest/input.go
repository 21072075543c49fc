package rest

import (
	"cmp"

	"github.com/rollcall-io/rollcall/registry"
)

// ServiceRef selects one service. An input that embeds it reaches its handler only with a valid
// key for which the caller has permission.
type ServiceRef struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP"`
	Service   string `query:"service" required:"true" example:"orders"`
}

// ServiceKey is the key of the service.
func (r ServiceRef) ServiceKey() registry.ServiceKey {
	return registry.NewServiceKey(r.Namespace, r.Group, r.Service)
}

func (r ServiceRef) validate() error { return registry.ValidateServiceKey(r.ServiceKey()) }

// InstanceRef selects one instance, with the guarantees of ServiceRef.
type InstanceRef struct {
	ServiceRef
	Cluster string `query:"cluster" default:"DEFAULT"`
	IP      string `query:"ip" required:"true" example:"10.0.0.1"`
	Port    uint16 `query:"port" required:"true" maximum:"65535" example:"8080"`
}

// Key is the key of the instance.
func (r InstanceRef) Key() registry.InstanceKey {
	return registry.InstanceKey{Service: r.ServiceKey(), Cluster: r.Cluster, IP: r.IP, Port: r.Port}
}

func (r InstanceRef) validate() error {
	return cmp.Or(r.ServiceRef.validate(), registry.ValidateCluster(r.Cluster), registry.ValidateIP(r.IP))
}
