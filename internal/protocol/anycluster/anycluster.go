// Package anycluster finds the instance that a deregistration means when it names no cluster or a wrong one. Nacos 2
// ignores the cluster there, while it is part of an instance's key here.
package anycluster

import (
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// retryTime covers an SDK's wait for a lost response, which is 50 s in Java 1.x.
const retryTime = time.Minute

// State is this node's state.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	// Events keep a repeated deregistration from going on to another cluster.
	Events(timeline.Query) []*timeline.Event
}

// ForCheck is the name to validate for the cluster of a deregistration. Nacos 2 also takes underscores there, as in
// DEFAULT_GROUP from a caller that mixes up its parameters. No cluster has such a name.
func ForCheck(cluster string) string { return strings.ReplaceAll(cluster, "_", "-") }

// Holds reports whether the named cluster has the address. Otherwise the node must catch up before Key.
func Holds(state State, key registry.InstanceKey) bool {
	return state.Service(key.Service).Holds(key.Address())
}

// Key is the key of the only other cluster that has a deregistration's address, if the named one lacks it.
// In every other case it is the command's own.
func Key(state State, c command.Deregister) registry.InstanceKey {
	service := state.Service(c.Key.Service)
	if service == nil || service.Holds(c.Key.Address()) {
		return c.Key
	}
	var found []*registry.Instance
	for _, in := range service.Instances() {
		// Only an operator may spell the address in another way.
		if in.Port == c.Key.Port && (in.IP == c.Key.IP || !c.ByClient && ipaddr.Same(in.IP, c.Key.IP)) {
			found = append(found, in)
		}
	}
	if len(found) != 1 || !mayRemove(c, found[0]) || stoodBeside(state, c, found[0]) {
		return c.Key
	}
	return found[0].In(c.Key.Service)
}

func mayRemove(c command.Deregister, in *registry.Instance) bool {
	if c.ByClient && in.Session != "" {
		return false
	}
	return c.Kind == registry.AnyKind || in.Ephemeral == (c.Kind == registry.KindEphemeral)
}

// stoodBeside reports whether the named key had an instance of its own while the other was registered. The request
// then means that one: it is a repeat, or comes after an eviction. An SDK's retry may also come after a successor's registration.
func stoodBeside(state State, c command.Deregister, other *registry.Instance) bool {
	named := c.Key
	since := other.Since
	if c.ByClient {
		since -= retryTime.Milliseconds()
	}
	events := state.Events(timeline.Query{
		Namespace: named.Service.Namespace, Grouped: named.Service.Grouped, IP: named.IP, Port: named.Port, Since: since,
	})
	for _, e := range events { // the newest first
		if !c.ByClient && e.Cluster == other.Cluster && e.Kind == timeline.Registered {
			return false
		}
		if e.Cluster == named.Cluster && e.Kind.Removal() {
			return true
		}
	}
	return false
}
