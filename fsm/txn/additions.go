package txn

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// announce tells the observer of a published service that has changed visibly.
func (s *Services) announce(e *Edit) {
	if e.urgent {
		s.tx.Observer.ServiceChanged(e.Key, e.changed)
	} else {
		s.tx.Observer.ServiceGrew(e.Key, e.changed)
	}
}

// nearby is how many instances on each side of a new one are compared with it. It bounds the work in Apply;
// a twin that is farther away only costs a push.
const nearby = 32

// addsCapacity reports whether a consumer that has not heard of a new instance still holds a list that works,
// whatever it selects by: the cluster has a usable twin of that instance, and no protect threshold can be crossed.
func addsCapacity(svc *registry.Service, added *registry.Instance) bool {
	all := svc.Instances()
	if !outbox.Usable(added) ||
		svc.ProtectThreshold > 0 && slices.ContainsFunc(all, func(in *registry.Instance) bool { return !in.Healthy }) {
		return false
	}
	at, _ := slices.BinarySearchFunc(all, added.Address, func(in *registry.Instance, a registry.Address) int { return in.Address.Compare(a) })
	peers := make([]*registry.Instance, 0, 2*nearby)
	for _, in := range all[max(at-nearby, 0):min(at+nearby+1, len(all))] {
		if in != added && in.Cluster == added.Cluster && outbox.Usable(in) {
			peers = append(peers, in)
		}
	}
	return hasTwin(added.Metadata, peers)
}
