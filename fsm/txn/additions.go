package txn

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/outbox"
	"github.com/rollcall-io/rollcall/registry"
)

// AdditionObserver is what an Observer may offer besides.
type AdditionObserver interface {
	// ServiceGrew is called in place of ServiceChanged if all changes were as notify.ChangeTask's
	// OnlyAdded describes. That has no effect on the state.
	ServiceGrew(key registry.ServiceKey, index uint64)
}

// announce tells the observer of a published service that has changed visibly.
func (s *Services) announce(e *Edit) {
	if o, tells := s.tx.Observer.(AdditionObserver); tells && !e.urgent {
		o.ServiceGrew(e.Key, e.changed)
	} else {
		s.tx.Observer.ServiceChanged(e.Key, e.changed)
	}
}

// addsCapacity reports whether a consumer that has not heard of a new instance still holds a list that
// works: its cluster has another usable instance, and no protect threshold can be crossed.
func addsCapacity(svc *registry.Service, added *registry.Instance) bool {
	all := svc.Instances()
	if !outbox.Usable(added) ||
		svc.ProtectThreshold > 0 && slices.ContainsFunc(all, func(in *registry.Instance) bool { return !in.Healthy }) {
		return false
	}
	first, _ := slices.BinarySearchFunc(all, added.Cluster, func(in *registry.Instance, cluster string) int {
		return strings.Compare(in.Cluster, cluster)
	})
	for _, in := range all[first:] {
		if in.Cluster != added.Cluster {
			break
		}
		if in != added && outbox.Usable(in) {
			return true
		}
	}
	return false
}
