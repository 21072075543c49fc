package problems

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

const (
	// justBefore leaves time for an application to restart with a new version, and for its heartbeats to expire.
	justBefore = 2 * time.Minute
	// A lookup of listeners asks all members. So one request makes only maxLookups, for problems younger than lookupsFor.
	maxLookups, lookupsFor = 3, 15 * time.Minute
)

// Listener is a client that listens to a configuration, or did until a moment ago.
type Listener struct{ App, Host string }

// Configs is the configurations that one caller may read.
type Configs interface {
	Stored(namespace string) iter.Seq[*config.Config]
	Listeners(config.Key) []Listener
}

// Suspects finds the configurations that may have caused problems. It serves one request.
type Suspects struct {
	Now      time.Time
	View     *topology.View
	Timeline Timeline
	Configs  Configs

	listeners map[config.Key][]Listener
}

type version struct {
	key config.Key
	*config.Version
}

// Name gives each service that is down or degraded the last version that its application got just before, if there is one.
func (s *Suspects) Name(problems []apiv1.Problem) {
	s.listeners = map[config.Key][]Listener{}
	failed := map[string][]*apiv1.Problem{}
	for i, p := range problems {
		if (p.Kind == apiv1.ProblemDown || p.Kind == apiv1.ProblemDegraded) && !p.Since.IsZero() {
			failed[p.Namespace] = append(failed[p.Namespace], &problems[i])
		}
	}
	for _, namespace := range slices.Sorted(maps.Keys(failed)) {
		first := slices.MinFunc(failed[namespace], func(a, b *apiv1.Problem) int { return a.Since.Compare(b.Since) })
		versions := s.versions(namespace, first.Since.Add(-justBefore))
		for _, p := range failed[namespace] {
			s.name(p, versions)
		}
	}
}

// versions has the newest first.
func (s *Suspects) versions(namespace string, since time.Time) (found []version) {
	for c := range s.Configs.Stored(namespace) {
		for _, v := range c.Versions {
			if v.Time >= since.UnixMilli() && !c.Repeats(v) {
				found = append(found, version{c.Key, v})
			}
		}
	}
	slices.SortFunc(found, func(a, b version) int {
		return cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.Revision, a.Revision))
	})
	return found
}

func (s *Suspects) name(p *apiv1.Problem, versions []version) {
	k := registry.NewServiceKey(p.Namespace, p.Group, p.Service)
	app, young := s.application(k), s.Now.Sub(p.Since) < lookupsFor
	from, _ := slices.BinarySearchFunc(versions, p.Since.UnixMilli(), func(v version, at int64) int { return cmp.Compare(at, v.Time) })
	for _, v := range versions[from:] {
		lead := between(v.Time, p.Since.UnixMilli())
		if lead > justBefore {
			return
		}
		if s.namedAfter(v.key, app, k) || young && s.listens(v.key, app, k) {
			p.Config = &apiv1.ProblemConfig{Namespace: v.key.Namespace, Group: v.key.Group, DataID: v.key.DataID,
				Revision: v.Revision, Time: apiv1.Time(v.Time), User: v.Author.User}
			p.Summary += fmt.Sprintf("; its configuration %s changed %v before", v.key.DataID, max(lead.Round(time.Second), time.Second))
			return
		}
	}
}

func (s *Suspects) application(k registry.ServiceKey) string {
	service := s.View.Service(k)
	if service == nil || service.Len() == 0 {
		return k.Name()
	}
	return s.View.Provider(k, service.Instances()[0]).Text
}

// namedAfter follows Spring Cloud, where orders loads orders, orders.yaml and orders-prod.yaml. But orders-api.yaml belongs to
// orders-api if there is such a service.
func (s *Suspects) namedAfter(key config.Key, app string, k registry.ServiceKey) bool {
	if key.DataID == app {
		return true
	}
	if !strings.HasPrefix(key.DataID, app) {
		return false
	}
	for name := strings.TrimSuffix(key.DataID, path.Ext(key.DataID)); name != app; {
		cut := strings.LastIndexByte(name, '-')
		if cut < 0 || s.View.Service(registry.NewServiceKey(k.Namespace, k.Group(), name)) != nil {
			return false
		}
		name = name[:cut]
	}
	return true
}

// listens recognizes an application by the name that a listener reports, or else by a host that it has to itself.
func (s *Suspects) listens(key config.Key, app string, k registry.ServiceKey) bool {
	_, known := s.listeners[key]
	if !known && len(s.listeners) < maxLookups {
		s.listeners[key] = s.Configs.Listeners(key)
	}
	unnamed := map[string]bool{}
	for _, l := range s.listeners[key] {
		switch topology.Reported(l.App) {
		case app:
			return true
		case "":
			unnamed[l.Host] = true
		}
	}
	return len(unnamed) > 0 && slices.ContainsFunc(s.Timeline.Events(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped}), func(e *timeline.Event) bool {
		host := registry.BareIP(e.IP)
		return unnamed[host] && !s.View.RunsOther(k.Namespace, host, app)
	})
}
