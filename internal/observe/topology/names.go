package topology

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// State is a node's replicated state.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	Services(namespace string) []*registry.Service
	NamespaceIDs() []string
	Session(id string) (*registry.Session, bool)
	IsMirror(namespace string) bool
}

// View is the state as one caller may read it, so that nothing is derived from other services. It serves one request and
// is not safe for concurrent use.
type View struct {
	state    State
	mayRead  func(registry.ServiceKey) bool
	readable map[registry.ServiceKey]bool
	sessions map[sessionIn]Name
	hosts    map[string]map[process]Name // by namespace
	scans    int                         // for one host each
}

type sessionIn struct{ id, namespace string }

// process is what a client without a name has in common with an instance that it has registered by other means.
type process struct{ host, agent string }

// Name is that of an application, and what it comes from.
type Name struct{ Text, By string }

// The sources of a name, the best first.
const (
	byClient       = "client"
	byRegistration = "registration"
	byAddress      = "address"
)

// NewView filters a state. mayRead is nil for a caller who may read everything.
func NewView(state State, mayRead func(registry.ServiceKey) bool) *View {
	return &View{state, mayRead, map[registry.ServiceKey]bool{}, map[sessionIn]Name{}, map[string]map[process]Name{}, 0}
}

// MayRead reports whether the caller may read a service.
func (v *View) MayRead(k registry.ServiceKey) bool {
	if v.mayRead == nil {
		return true
	}
	may, known := v.readable[k]
	if !known {
		may = v.mayRead(k)
		v.readable[k] = may
	}
	return may
}

// Service is nil for one that does not exist or may not be read.
func (v *View) Service(k registry.ServiceKey) *registry.Service {
	if !v.MayRead(k) {
		return nil
	}
	return v.state.Service(k)
}

// Services lists those of a namespace, or of all for "".
func (v *View) Services(namespace string) (services []*registry.Service) {
	ids := []string{namespace}
	if namespace == "" {
		ids = v.state.NamespaceIDs()
	}
	for _, id := range ids {
		services = append(services, v.state.Services(id)...)
	}
	return slices.DeleteFunc(services, func(s *registry.Service) bool { return !v.MayRead(s.Key) })
}

// BelowMinimum lists the services that have fewer serving instances than they need.
func (v *View) BelowMinimum() (services []*registry.Service) {
	for _, id := range v.state.NamespaceIDs() {
		for _, s := range v.state.Services(id) {
			if s.MinInstances != nil && Serving(s) < *s.MinInstances && v.MayRead(s.Key) {
				services = append(services, s)
			}
		}
	}
	return services
}

// Reported is the name that a client gives, or "" for what SDKs and Nacos' routes put in place of one.
func Reported(app string) string {
	if app == "-" || app == "DEFAULT" || strings.EqualFold(app, "unknown") {
		return ""
	}
	return app
}

// Provider names the application of an instance.
func (v *View) Provider(k registry.ServiceKey, in *registry.Instance) Name {
	if name := v.ofSession(in.Session, k.Namespace); name.Text != "" {
		return name
	}
	if app := Reported(in.App); app != "" {
		return Name{app, byClient}
	}
	return registered(k, in)
}

// registered prefers the name that Dubbo puts into the instances of its interfaces.
func registered(k registry.ServiceKey, in *registry.Instance) Name {
	if IsDubboName(k) && in != nil {
		if app, _ := in.Metadata.Get("application"); app != "" {
			return Name{app, byRegistration}
		}
	}
	return Name{k.Name(), byRegistration}
}

// IsDubboName reports whether a service is named as Dubbo names an interface.
func IsDubboName(k registry.ServiceKey) bool { return dubbo.IsInterface(k.Name()) }

// ofSession is zero for a connection that has registered nothing readable in the namespace.
func (v *View) ofSession(id, namespace string) Name {
	if id == "" {
		return Name{}
	}
	name, known := v.sessions[sessionIn{id, namespace}]
	if known {
		return name
	}
	if session, found := v.state.Session(id); found {
		for _, p := range session.Services {
			if s := v.Service(p.Service); s != nil && p.Service.Namespace == namespace {
				if name = registered(s.Key, s.Instance(p.Addresses[0])); Reported(session.App) != "" {
					name = Name{session.App, byClient}
				}
				break
			}
		}
	}
	v.sessions[sessionIn{id, namespace}] = name
	return name
}

// Connection names the application of a gRPC connection in whichever namespace. It is "" if it reports none and registers nothing.
func (v *View) Connection(id, reported string) string {
	var name string
	if session, found := v.state.Session(id); found {
		for i := 0; name == "" && i < len(session.Services); i++ {
			name = v.ofSession(id, session.Services[i].Service.Namespace).Text
		}
	}
	return cmp.Or(name, Reported(reported))
}

// Consumer names the application of a client in a namespace. A connection has the same name as its instances.
func (v *View) Consumer(p *Peer, namespace string) Name {
	if name := v.ofSession(p.Connection, namespace); name.Text != "" {
		return name
	}
	if app := Reported(p.App); app != "" {
		return Name{app, byClient}
	}
	if p.Protocol == consumers.GRPC { // a guess by its host could take it for the service that it depends on
		return Name{p.Host(), byAddress}
	}
	return cmp.Or(v.processesAt(namespace, p.Host())[process{p.Host(), p.Agent}], Name{p.Host(), byAddress})
}

// MayName reports whether Consumer can give a client that name, in this view or in one that may read less.
// A gRPC client needs no namespace.
func (v *View) MayName(p *Peer, namespace, name string) bool {
	reported := Reported(p.App)
	switch {
	case name == reported:
		return true
	case reported == "" && name == p.Host():
		return true
	case p.Protocol == consumers.GRPC:
		return v.registersAs(p.Connection, name)
	case reported != "":
		return false
	}
	only, runs := v.processesAt(namespace, p.Host())[process{p.Host(), p.Agent}]
	return runs && (only.Text == "" || only.Text == name)
}

// registersAs reports whether any of a connection's registrations can give it a name.
func (v *View) registersAs(id, name string) bool {
	session, found := v.state.Session(id)
	if !found {
		return false
	}
	for _, p := range session.Services {
		if s := v.Service(p.Service); s != nil && registered(s.Key, s.Instance(p.Addresses[0])).Text == name {
			return true
		}
	}
	return session.App == name
}

// maxScans is about how many searches for one host cost as much as naming all hosts of a namespace.
const maxScans = 8

// processesAt is processes for at least one host.
func (v *View) processesAt(namespace, host string) map[process]Name {
	switch {
	case v.hosts[namespace] != nil:
	case v.scans < maxScans:
		v.scans++
		return v.processes(namespace, func(other string) bool { return other == host })
	default:
		v.hosts[namespace] = v.processes(namespace, func(string) bool { return true })
	}
	return v.hosts[namespace]
}

// processes has the application of each wanted host and SDK, or a zero Name if there are several.
func (v *View) processes(namespace string, wants func(host string) bool) map[process]Name {
	names := map[process]Name{}
	for _, s := range v.Services(namespace) {
		for _, in := range s.Instances() {
			host := registry.BareIP(in.IP)
			if !wants(host) {
				continue
			}
			at, name := process{host, agentOf(in)}, v.Provider(s.Key, in)
			if other, taken := names[at]; taken && other.Text != name.Text {
				name = Name{}
			}
			names[at] = name
		}
	}
	return names
}

// RunsOther reports whether a host has an instance of another application than app.
func (v *View) RunsOther(namespace, host, app string) bool {
	for at, name := range v.processesAt(namespace, host) {
		if at.host == host && name.Text != app {
			return true
		}
	}
	return false
}

func agentOf(in *registry.Instance) string {
	if in.Origin != nil {
		return in.Origin.Agent
	}
	return ""
}

// IsProvider reports whether a gRPC client is an instance of a service itself.
func (v *View) IsProvider(p *Peer, k registry.ServiceKey) bool {
	session, found := v.state.Session(p.Connection)
	return found && slices.ContainsFunc(session.Services, func(own registry.Publication) bool { return own.Service == k })
}

// Key converts a key so that its fields, sent as parameters, select the same service.
func Key(k registry.ServiceKey) apiv1.ServiceKey {
	key := apiv1.ServiceKey{Namespace: k.Namespace, Group: k.Group(), Service: k.Name()}
	if key.Group == "" || strings.Count(k.Grouped, "@@") > 1 {
		key.Service = k.Grouped
	}
	return key
}

// Label spells a service without the default group.
func Label(k registry.ServiceKey) string {
	return strings.TrimPrefix(k.Grouped, registry.DefaultGroup+"@@")
}

// Serving counts the instances that consumers send requests to. s may be nil.
func Serving(s *registry.Service) (n int) {
	if s == nil {
		return 0
	}
	for _, in := range s.Instances() {
		if outbox.Usable(in) {
			n++
		}
	}
	return n
}
