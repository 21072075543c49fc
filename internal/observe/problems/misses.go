package problems

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// misses finds where a service of the same or a similar name serves. It reads the view when it is first asked.
type misses struct {
	view     *topology.View
	families map[string][]*registry.Service
	dubbo    map[groupIn]*dubboGroup
}

func (m *misses) family(name string) []*registry.Service {
	if m.families == nil {
		services := m.view.Services("")
		m.families = make(map[string][]*registry.Service, len(services))
		for i, s := range services {
			family := explain.Family(s.Key.Name())
			if known := m.families[family]; known != nil {
				m.families[family] = append(known, s)
			} else {
				m.families[family] = services[i : i+1 : i+1]
			}
		}
	}
	return m.families[explain.Family(name)]
}

// elsewhere prefers the same namespace, and then the fewest differences. It is nil if there is no near miss.
func (m *misses) elsewhere(k registry.ServiceKey) (best *apiv1.NearMiss) {
	const otherNamespace = 10
	var least int
	for _, s := range m.family(k.Name()) {
		if s.Key == k || !m.offers(s, k.Namespace) || !m.mistakes(k, s.Key) {
			continue
		}
		var differs []string
		distance := 0
		if s.Key.Namespace != k.Namespace {
			differs, distance = append(differs, "namespace"), otherNamespace
		}
		if s.Key.Group() != k.Group() {
			differs = append(differs, "group")
		}
		differs = append(differs, explain.Differences(k.Name(), s.Key.Name())...)
		distance += len(differs)
		if len(differs) > 0 && (best == nil || distance < least) {
			best, least = &apiv1.NearMiss{InstanceKey: apiv1.InstanceKey{ServiceKey: topology.Key(s.Key)}, Differs: strings.Join(differs, ", ")}, distance
		}
	}
	return best
}

// mistakes reports whether a consumer that asks for one service may mean another of its family.
func (m *misses) mistakes(asked, other registry.ServiceKey) bool {
	if topology.IsDubboName(asked) {
		return m.mistakesInterface(asked, other)
	}
	return asked.Name() == other.Name() || asked.Namespace == other.Namespace
}

// of is the near miss of a subscription that gets no serving instance, and nil for any other.
// A wrong cluster does not show for the Java SDK 2.5.1 and the Go SDK 2.3.5, which subscribe to all clusters.
func (m *misses) of(k registry.ServiceKey, clusters string) *apiv1.NearMiss {
	s := m.view.Service(k).Served()
	if s != nil && s.Len() == 0 && s.MinInstances != nil { // the name is right, since an operator has stated it
		return nil
	}
	if s == nil || s.Len() == 0 {
		return m.elsewhere(k)
	}
	if clusters == "" {
		return nil
	}
	asked := registry.Query{Clusters: splitClusters(clusters)}
	gets := func(in *registry.Instance) bool { return asked.Wants(in) && outbox.Usable(in) }
	if i := slices.IndexFunc(s.Instances(), outbox.Usable); i >= 0 && !slices.ContainsFunc(s.Instances(), gets) {
		return &apiv1.NearMiss{InstanceKey: apiv1.InstanceKey{ServiceKey: topology.Key(k), Cluster: s.Instances()[i].Cluster}, Differs: "cluster"}
	}
	return nil
}

func splitClusters(list string) []string {
	return strings.FieldsFunc(list, func(r rune) bool { return r == ',' })
}
