package native

import (
	"encoding/binary"
	"iter"
	"reflect"
	"slices"
	"strings"
	"unicode"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Scope narrows a list to some services. It is exported, like the other embedded parts of inputs,
// because huma reads only exported fields.
type Scope struct {
	Namespace string `query:"namespace" doc:"All by default."`
	Group     string `query:"group" doc:"All by default."`
	Service   string `query:"service" doc:"An exact name; all by default."`
}

// grouped is the `group@@name` that the scope names, empty when it may cover several.
func (s Scope) grouped() string {
	if s.Service != "" && s.Group != "" || strings.Contains(s.Service, "@@") {
		return registry.NewServiceKey(s.Namespace, s.Group, s.Service).Grouped
	}
	return ""
}

// visible returns the test of whether a service is in the scope and the caller may read it.
func (s Scope) visible(c *rest.Call) func(registry.ServiceKey) bool {
	grouped := s.grouped()
	return func(k registry.ServiceKey) bool {
		named := k.Grouped == grouped || grouped == "" && fits(s.Group, k.Group()) && fits(s.Service, k.FullName())
		return named && fits(s.Namespace, k.Namespace) && c.MayRead(k)
	}
}

// servicesIn lists the services of a scope that the caller may read, by key.
func (a *API) servicesIn(c *rest.Call, scope Scope) []*registry.Service {
	ids, grouped, visible := []string{scope.Namespace}, scope.grouped(), scope.visible(c)
	if scope.Namespace == "" {
		ids = a.State.NamespaceIDs()
	}
	var found []*registry.Service
	for _, id := range ids {
		if grouped == "" {
			found = append(found, a.State.Services(id)...)
		} else if s := a.State.Service(registry.ServiceKey{Namespace: id, Grouped: grouped}); s != nil {
			found = append(found, s)
		}
	}
	return slices.DeleteFunc(found, func(s *registry.Service) bool { return !visible(s.Key) })
}

// AddressFilter narrows a list to some addresses.
type AddressFilter struct {
	Cluster string `query:"cluster"`
	IP      string `query:"ip" doc:"An IP, or IP:PORT."`
	Port    uint16 `query:"port" maximum:"65535"`
}

func (f *AddressFilter) hasAddress(a registry.Address) bool {
	return fits(f.Cluster, a.Cluster) && fitsAddress(f.IP, a.IP, a.Port) && fits(f.Port, a.Port)
}

// InstanceFilter selects instances; all given conditions must hold.
type InstanceFilter struct {
	Scope
	AddressFilter
	Metadata []string `query:"metadata,explode" maxItems:"16" doc:"key=value, or a key that must be present."`
	Health   string   `query:"health" enum:"healthy,unhealthy,enabled,disabled"`
	Owner    string   `query:"owner" enum:"lease,session,persistent"`
	Client   string   `query:"client" doc:"A connection id, or the address, user or agent that registered it."`
	Q        string   `query:"q" maxLength:"512" doc:"An IP or its start, with * for any text. In /instances, a text with a letter also finds a part of the service's name, in any case."`
	// byName lets Q find services. It is off for Prometheus, whose q must select no more than addresses.
	byName bool
}

// narrowsInstances reports whether the filter can leave out an instance of a service in its scope.
func (f *InstanceFilter) narrowsInstances() bool {
	return !reflect.DeepEqual(*f, InstanceFilter{Scope: f.Scope, byName: f.byName})
}

// matches leaves Q to the caller.
func (f *InstanceFilter) matches(in *registry.Instance) bool {
	return f.hasAddress(in.Address) && fits(f.Owner, view.Owner(in)) &&
		hasMetadata(in.Metadata, f.Metadata) && hasHealth(in, f.Health) && hasClient(in, f.Client)
}

// in returns the whole filter's test for the instances of a service in its scope.
func (f *InstanceFilter) in(service registry.ServiceKey) func(*registry.Instance) bool {
	if f.Q == "" {
		return f.matches
	}
	text := newSearch(f.Q)
	mayBeName := strings.ContainsFunc(f.Q, unicode.IsLetter) // the start of an IP must not find the version in a Dubbo name
	if f.byName && mayBeName && text.inName(service.Name()) {
		return f.matches
	}
	return func(in *registry.Instance) bool { return text.inAddress(in.IP, in.Port) && f.matches(in) }
}

// placed is an instance with the key of its service.
type placed struct {
	service registry.ServiceKey
	*registry.Instance
}

// instancesIn yields the instances that a filter selects and the caller may read, by key.
func (a *API) instancesIn(c *rest.Call, f *InstanceFilter) iter.Seq[placed] {
	return func(yield func(placed) bool) {
		for _, s := range a.servicesIn(c, f.Scope) {
			selects := f.in(s.Key)
			for _, in := range s.Instances() {
				if selects(in) && !yield(placed{s.Key, in}) {
					return
				}
			}
		}
	}
}

// fits compares a value with a filter, whose zero value matches everything.
func fits[T comparable](filter, value T) bool {
	var zero T
	return filter == zero || filter == value
}

func hasMetadata(m registry.Metadata, conditions []string) bool {
	for _, condition := range conditions {
		key, want, exact := strings.Cut(condition, "=")
		if value, found := m.Get(key); !found || exact && value != want {
			return false
		}
	}
	return true
}

func hasHealth(in *registry.Instance, health string) bool {
	switch health {
	case "healthy", "unhealthy":
		return in.Healthy == (health == "healthy")
	case "enabled", "disabled":
		return in.Enabled == (health == "enabled")
	}
	return true
}

func hasClient(in *registry.Instance, client string) bool {
	o := in.Origin
	return fits(client, in.Session) || o != nil && (o.Addr == client || o.User == client || o.Agent == client)
}

// appendInstanceKey writes a cursor key in the order of registry.InstanceKey.Compare.
func appendInstanceKey(b []byte, k registry.InstanceKey) []byte {
	return appendAddress(appendServiceKey(b, k.Service), k.Address())
}

func appendServiceKey(b []byte, k registry.ServiceKey) []byte {
	return rest.AppendKey(b, k.Namespace, k.Grouped)
}

func appendAddress(b []byte, a registry.Address) []byte {
	return binary.BigEndian.AppendUint16(rest.AppendKey(b, a.Cluster, a.IP), a.Port)
}
