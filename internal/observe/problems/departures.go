package problems

import (
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// sameRegistration is the time within which an application that deregisters and registers has only renewed its values.
const sameRegistration = 2 * time.Second

// Departure is the event with which an instance left its service or became unhealthy.
type Departure struct {
	*timeline.Event
	// Back says that the instance is registered and healthy now.
	Back bool
}

// Departures are those of the instances at the hosts of a key's listeners, from a time in milliseconds on. It tells
// a listener's application from others on its host as Name does, but needs no problem: one lost replica is none.
func (s *Suspects) Departures(key config.Key, listeners []Listener, since int64) (found []Departure) {
	apps := map[netip.Addr][]string{}
	for _, l := range listeners {
		if host, err := netip.ParseAddr(l.Host); err == nil {
			apps[host.Unmap()] = append(apps[host.Unmap()], topology.Reported(l.App))
		}
	}
	type instance struct {
		registry.ServiceKey
		registry.Address
	}
	returned := map[instance]int64{} // the time of the next registration; the newest event comes first
	for _, e := range s.Timeline.Events(timeline.Query{Namespace: key.Namespace, Since: since, MayRead: s.View.MayRead}) {
		which := instance{e.Service, e.Address}
		if e.Kind == timeline.Registered {
			returned[which] = e.Time
		}
		host, _ := netip.ParseAddr(registry.BareIP(e.IP))
		there := apps[host.Unmap()]
		if len(there) == 0 || !e.Kind.Removal() && e.Kind != timeline.Unhealthy {
			continue
		}
		app := s.application(e.Service)
		alone := slices.Contains(there, "") && !s.View.RunsOther(key.Namespace, registry.BareIP(e.IP), app)
		if !alone && !slices.Contains(there, app) && !s.namedAfter(key, app, e.Service) {
			continue
		}
		var now *registry.Instance
		if service := s.View.Service(e.Service); service != nil {
			now = service.Instance(e.Address)
		}
		back := now != nil && now.Healthy
		next, registered := returned[which]
		renewed := e.Kind == timeline.Deregistered && registered && between(e.Time, next) < sameRegistration
		harmless := back && (renewed || e.Cause == timeline.ByNodeLost)
		if !harmless {
			found = append(found, Departure{e, back})
		}
	}
	return found
}
