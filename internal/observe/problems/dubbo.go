package problems

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

type groupIn struct{ namespace, group string }

func groupOf(k registry.ServiceKey) groupIn { return groupIn{k.Namespace, k.Group()} }

// dubboGroup is what Dubbo has registered in one group of a namespace.
type dubboGroup struct {
	hasProviders bool
	// opaque are the applications with a serving instance that registers no interface, as with register-mode=instance.
	// Such an instance may provide any version of any interface.
	opaque map[registry.ServiceKey]bool
}

func (m *misses) dubboIn(in groupIn) *dubboGroup {
	if m.dubbo == nil {
		m.dubbo = map[groupIn]*dubboGroup{}
	}
	if m.dubbo[in] == nil {
		lists := m.view.Services(in.namespace)
		for i, s := range lists {
			lists[i] = s.Served()
		}
		m.dubbo[in] = readDubbo(slices.DeleteFunc(lists, func(s *registry.Service) bool { return s.Len() == 0 || s.Key.Group() != in.group }))
	}
	return m.dubbo[in]
}

func readDubbo(services []*registry.Service) *dubboGroup {
	var applications []*registry.Service
	type provider struct {
		app, ip string
		port    uint16
	}
	withInterfaces := map[provider]bool{}
	for _, s := range services {
		isInterface := strings.HasPrefix(s.Key.Name(), "providers:")
		_, isApplication := s.Instances()[0].Metadata.Get("dubbo.metadata.storage-type")
		if isInterface {
			for _, in := range s.Instances() {
				app, _ := in.Metadata.Get("application")
				withInterfaces[provider{app, in.IP, in.Port}] = true
			}
		} else if isApplication {
			applications = append(applications, s)
		}
	}
	g := &dubboGroup{hasProviders: len(applications)+len(withInterfaces) > 0, opaque: map[registry.ServiceKey]bool{}}
	for _, s := range applications {
		for _, in := range s.Instances() {
			if outbox.Usable(in) && !withInterfaces[provider{s.Key.Name(), in.IP, in.Port}] {
				g.opaque[s.Key] = true
			}
		}
	}
	return g
}

// mistakesInterface is mistakes for a name of Dubbo's. It leaves out the spare subscriptions of every Dubbo consumer.
func (m *misses) mistakesInterface(asked, other registry.ServiceKey) bool {
	parts := strings.Split(asked.Name(), ":") // CATEGORY:INTERFACE:VERSION:GROUP
	switch {
	case parts[0] != "providers":
		return false
	case asked.Name() == other.Name(): // where Dubbo is at home, the providers may register only their application
		return !m.dubboIn(groupOf(asked)).hasProviders
	case groupOf(asked) != groupOf(other), len(parts) != 4, strings.ContainsAny(asked.Name(), "*,"):
		return false // another place, the short form, or a pattern
	}
	// Up to 2.7.3, providers left out the empty parts. Consumers from 2.7.6 on may subscribe to both forms.
	short := strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ":")
	return !outbox.Serves(m.view.Service(registry.NewServiceKey(asked.Namespace, asked.Group(), short)).Served())
}

// usesOpaque reports whether a consumer may get an interface through an application instead.
func (f *finder) usesOpaque(c *topology.Client, k registry.ServiceKey) bool {
	if !topology.IsDubboName(k) || len(f.misses.dubboIn(groupOf(k)).opaque) == 0 {
		return false
	}
	users := f.opaqueUsers[groupOf(k)]
	if users == nil {
		users = f.hostsUsing(f.misses.dubboIn(groupOf(k)).opaque)
		f.opaqueUsers[groupOf(k)] = users
	}
	return users[c.Host()]
}

// hostsUsing goes by host, since one Dubbo process may subscribe to interfaces and applications on separate connections.
func (f *Facts) hostsUsing(services map[registry.ServiceKey]bool) map[string]bool {
	hosts := map[string]bool{}
	for _, c := range f.Clients.Clients {
		if slices.ContainsFunc(c.Uses, func(use topology.Use) bool { return services[f.Clients.Services[use.Service]] }) {
			hosts[c.Host()] = true
		}
	}
	return hosts
}
