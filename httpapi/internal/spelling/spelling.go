// Package spelling finds the text under which an address is registered. The state is keyed by that text, so a request
// resolves its address before it reads or proposes.
package spelling

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// In is the address of the instance that a names in a service, which may be nil. An exact match goes first, and an own
// instance before a borrowed one. Without such an instance it is a.
func In(s *registry.Service, a registry.Address) registry.Address {
	if s == nil || s.Holds(a) {
		return a
	}
	for _, in := range s.InCluster(a.Cluster) {
		if in.Port == a.Port && ipaddr.Same(in.IP, a.IP) {
			return in.Address
		}
	}
	if served := s.Served(); served != s {
		return In(served, a)
	}
	return a
}

// Await lets this node catch up before a change of an IPv6 address, which may just have been registered at another node.
// Other addresses are too seldom spelled in two ways to pay for that.
func Await(r *request.Context, a registry.Address) error {
	if !isIPv6(a) {
		return nil
	}
	return r.CatchUp(r.Context())
}

func isIPv6(a registry.Address) bool { return strings.Contains(a.IP, ":") }

// Resolve is Await and then In.
func Resolve(r *request.Context, key registry.ServiceKey, a registry.Address) (registry.Address, error) {
	if err := Await(r, a); err != nil {
		return a, err
	}
	return In(r.Catalog.Service(key), a), nil
}

// ResolveTargets is Resolve for a batch, in place. It walks the service at most once.
func ResolveTargets(r *request.Context, key registry.ServiceKey, targets []registry.Target) error {
	if slices.ContainsFunc(targets, func(t registry.Target) bool { return isIPv6(t.Address) }) {
		if err := r.CatchUp(r.Context()); err != nil {
			return err
		}
	}
	s := r.Catalog.Service(key)
	if s == nil || !slices.ContainsFunc(targets, func(t registry.Target) bool { return !s.Holds(t.Address) }) {
		return nil
	}
	registered := make(map[registry.Address]string, s.Len())
	for _, in := range slices.Backward(s.Instances()) {
		registered[canonical(in.Address)] = in.IP
	}
	for i, t := range targets {
		if ip, found := registered[canonical(t.Address)]; found && !s.Holds(t.Address) {
			targets[i].IP = ip
		}
	}
	return nil
}

func canonical(a registry.Address) registry.Address {
	a.IP = ipaddr.Canonical(a.IP)
	return a
}
