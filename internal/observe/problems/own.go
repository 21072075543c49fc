package problems

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// ownClients recognizes the instances of a service among its consumers. Spring Cloud subscribes to its own name, and does not wait for it.
type ownClients struct {
	*Facts
	processes map[registry.ServiceKey]map[process]bool
}

// process is all that a poller has in common with the instance that it has registered: its name, or else its host and SDK.
type process struct{ app, host, agent string }

// remembered is for how long a poller may still be known after its instance has gone.
const remembered = 90 * time.Second

func (o *ownClients) has(p *topology.Peer, k registry.ServiceKey) bool {
	switch app := topology.Reported(p.App); {
	case app == k.Name():
		return true
	case p.Protocol == consumers.GRPC:
		return o.View.IsProvider(p, k)
	case app != "":
		return o.processesOf(k)[process{app: app}]
	}
	return o.processesOf(k)[process{host: p.Host(), agent: p.Agent}]
}

func (o *ownClients) processesOf(k registry.ServiceKey) map[process]bool {
	if known := o.processes[k]; known != nil {
		return known
	}
	found := map[process]bool{}
	add := func(ip string, origin *registry.Origin) {
		if origin != nil {
			found[process{host: registry.BareIP(ip), agent: origin.Agent}] = true
		}
	}
	lately := map[registry.Address]bool{}
	for _, e := range o.Timeline.Events(timeline.Query{Namespace: k.Namespace, Grouped: k.Grouped}) { // the newest first
		if e.Kind.Removal() && o.Now.Sub(time.UnixMilli(e.Time)) < remembered {
			lately[e.Address] = true
		} else if e.Kind == timeline.Registered && lately[e.Address] {
			add(e.IP, e.Origin)
		}
	}
	if s := o.View.Service(k); s != nil {
		for _, in := range s.Instances() {
			add(in.IP, in.Origin)
			found[process{app: in.App}] = true
		}
	}
	if o.processes == nil {
		o.processes = map[registry.ServiceKey]map[process]bool{}
	}
	o.processes[k] = found
	return found
}
