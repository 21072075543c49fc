package waits

import (
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// Processes is a set of providers, each known by its service's name, IP address and port. Namespace, group and cluster do
// not count, because they may differ between two registrations of one process.
type Processes map[process]bool

type process struct {
	service, ip string
	port        uint16
}

func processAt(k registry.ServiceKey, a registry.Address) process {
	return process{k.FullName(), ipaddr.Canonical(a.IP), a.Port}
}

// Has reports whether an address in a service's list belongs to one of the processes.
func (p Processes) Has(k registry.ServiceKey, a registry.Address) bool {
	return len(p) > 0 && p[processAt(k, a)]
}

// ProcessesIn are those that the change has taken out of a named service, whose own instances are given. A selector
// is resolved here, and not applied to the other site's instances: a drain of everything would match them all.
func (r *Request) ProcessesIn(k registry.ServiceKey, own []*registry.Instance, h *consumers.History) Processes {
	p := Processes{}
	for _, in := range own {
		if r.Selects(in) {
			p[processAt(k, in.Address)] = true
		}
	}
	for _, target := range r.Instances {
		p[processAt(k, target)] = true
	}
	// A provider may run on after its removal. But "everything" does not include what has left, perhaps for the other site.
	everything := r.Selector != nil && r.Selector.Terms[0] == standing.All
	for _, change := range h.Changes {
		if everything || (r.Selector != nil && change.Borrowed != nil) { // a selector holds only own instances
			continue
		}
		for _, e := range change.Changes {
			if e.After == nil && r.Selects(e.Before) {
				p[processAt(k, e.Before.Address)] = true
			}
		}
	}
	// One that the caller has left serving in another cluster is not about to be stopped.
	for _, in := range own {
		if consumers.Listed(in) {
			delete(p, processAt(k, in.Address))
		}
	}
	return p
}
