package snapshot

import (
	"cmp"
	"maps"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Instance is one that was discovered. It is shared between all who read the service: do
// not change it, nor its Metadata. As long as nothing of it changes, the lists of
// servers have the same pointer for it, so it may be a key of what is kept for it.
type Instance struct {
	Service   naming.ServiceName // with its group
	Cluster   string             // never empty
	IP        string             // or a host name, as registered: IPv6 may be in brackets; dial Addr
	Port      int
	Weight    float64           // its share of traffic; 0 for none
	Healthy   bool              // as the server sees it, by beats or probes
	Enabled   bool              // whether it is meant to get traffic
	Ephemeral bool              // lives by beats
	Metadata  map[string]string // never nil in a list

	addr string
	hash uint64
}

// Addr is "ip:port", with brackets round an IPv6 address.
func (i *Instance) Addr() string {
	if i.addr == "" { // not from a list
		return naming.HostPort(i.IP, i.Port)
	}
	return i.addr
}

// Key identifies the instance, with all fields filled in.
func (i *Instance) Key() naming.Key {
	return naming.Key{Group: i.Service.Group, Service: i.Service.Name, Cluster: i.Cluster, IP: i.IP, Port: i.Port}
}

// Usable tells whether the instance may get traffic: healthy, enabled and with a weight
// above 0.
func (i *Instance) Usable() bool { return i.Healthy && i.Enabled && i.Weight > 0 }

func (i *Instance) compare(o *Instance) int {
	return cmp.Or(cmp.Compare(i.Cluster, o.Cluster), cmp.Compare(i.IP, o.IP), cmp.Compare(i.Port, o.Port))
}

func (i *Instance) equal(o *Instance) bool {
	return i.Weight == o.Weight && i.Healthy == o.Healthy && i.Enabled == o.Enabled && i.Ephemeral == o.Ephemeral &&
		maps.Equal(i.Metadata, o.Metadata)
}
