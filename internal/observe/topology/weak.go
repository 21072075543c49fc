package topology

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// oldSDK matches the agents of SDKs from before gRPC.
var oldSDK = regexp.MustCompile(`^(?i:nacos-[^:]*):v?[01]\.`)

// Zone is the zone in an instance's metadata, or else its cluster.
func Zone(in *registry.Instance) string {
	for _, key := range []string{"zone", "topology.kubernetes.io/zone"} {
		if zone, _ := in.Metadata.Get(key); zone != "" {
			return zone
		}
	}
	return in.Cluster
}

// WeakSpots lists those of a Map's namespace, in the order of apiv1.WeakSpots.
func (m *Map) WeakSpots(namespace string) (spots []apiv1.WeakSpot) {
	services := m.view.LocalServices(namespace)
	zones := map[string]set[string]{} // by namespace
	for _, s := range services {
		of := zones[s.Key.Namespace]
		if len(of) > 1 { // only whether there are several matters
			continue
		}
		for _, in := range s.Instances() {
			if zone := Zone(in); zone != registry.DefaultCluster {
				of.add(zone)
			}
		}
		zones[s.Key.Namespace] = of
	}
	for _, s := range services {
		if kind, detail := weakness(s, len(zones[s.Key.Namespace]) > 1); kind != "" {
			k := Key(s.Key)
			spots = append(spots, apiv1.WeakSpot{Kind: kind, Namespace: k.Namespace, Group: k.Group, Service: k.Service, Detail: detail, Dependents: m.Dependents(s.Key)})
		}
	}
	old := map[string]bool{}
	isRecent := func(agent string) bool {
		if _, known := old[agent]; !known {
			old[agent] = oldSDK.MatchString(agent)
		}
		return !old[agent]
	}
	for _, a := range m.Apps() {
		spot := apiv1.WeakSpot{Kind: apiv1.WeakSDK, Namespace: a.Namespace, Application: a.Text}
		sdks := slices.DeleteFunc(a.SDKs(), isRecent)
		if len(sdks) == 0 && !a.sendsHeartbeats() {
			continue
		} else if len(sdks) == 0 {
			spot.Kind, sdks = apiv1.WeakHeartbeats, a.SDKs()
		}
		spot.Detail = strings.Join(sdks, ", ")
		spots = append(spots, spot)
	}
	order := []string{apiv1.WeakSingle, apiv1.WeakHost, apiv1.WeakZone, apiv1.WeakSDK, apiv1.WeakHeartbeats}
	slices.SortStableFunc(spots, func(a, b apiv1.WeakSpot) int {
		return cmp.Or(slices.Index(order, a.Kind)-slices.Index(order, b.Kind), b.Dependents-a.Dependents)
	})
	return spots
}

// weakness is the smallest thing whose failure takes all serving instances. A zone counts only where there are others.
func weakness(s *registry.Service, severalZones bool) (kind, detail string) {
	serving := slices.DeleteFunc(slices.Clone(s.Instances()), func(in *registry.Instance) bool { return !outbox.Usable(in) })
	if len(serving) == 0 {
		return "", ""
	}
	first := serving[0]
	switch {
	case len(serving) == 1:
		return apiv1.WeakSingle, net.JoinHostPort(registry.BareIP(first.IP), strconv.Itoa(int(first.Port)))
	case !slices.ContainsFunc(serving, func(in *registry.Instance) bool { return in.IP != first.IP }):
		return apiv1.WeakHost, first.IP
	case severalZones && Zone(first) != registry.DefaultCluster && !slices.ContainsFunc(serving, func(in *registry.Instance) bool { return Zone(in) != Zone(first) }):
		return apiv1.WeakZone, Zone(first)
	}
	return "", ""
}
