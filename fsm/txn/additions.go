package txn

import (
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// announce tells the observer of a published service that has changed visibly.
func (s *Services) announce(e *Edit) { s.tx.Observer.ServiceChanged(e.Key, e.changed, e.leeway()) }

// leeway is the least of the edit's changes.
func (e *Edit) leeway() notify.Leeway { return notify.LongLeeway - e.leewayLost }

// limitLeeway records a change with that leeway.
func (e *Edit) limitLeeway(l notify.Leeway) { e.leewayLost = max(e.leewayLost, notify.LongLeeway-l) }

// nearby is how many instances on each side of a new one are compared with it. It bounds the work in Apply;
// a twin that is farther away only costs a push.
const nearby = 32

// leewayOf judges a change of an instance by whether a consumer that has not heard of it still holds a list that works.
// That needs an addition to a cluster with another usable instance, by which no protect threshold can be crossed.
func leewayOf(svc *registry.Service, before, added *registry.Instance) notify.Leeway {
	if before != nil {
		return notify.NoLeeway
	}
	all := svc.Instances()
	if !outbox.Usable(added) ||
		svc.ProtectThreshold > 0 && slices.ContainsFunc(all, func(in *registry.Instance) bool { return !in.Healthy }) {
		return notify.NoLeeway
	}
	at, _ := slices.BinarySearchFunc(all, added.Address, func(in *registry.Instance, a registry.Address) int { return in.Address.Compare(a) })
	peers := make([]*registry.Instance, 0, 2*nearby)
	for _, in := range all[max(at-nearby, 0):min(at+nearby+1, len(all))] {
		if in != added && in.Cluster == added.Cluster && outbox.Usable(in) {
			peers = append(peers, in)
		}
	}
	switch {
	case len(peers) == 0:
		return notify.NoLeeway
	case hasTwin(added.Metadata, peers):
		return notify.LongLeeway
	}
	return notify.ShortLeeway
}
