package dnsapi

import (
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// names finds services by domain name. DNS ignores case and the registry does not, so the
// double map cannot be asked directly. Names are in lower case and relative to the zone.
type names struct {
	state      State
	namespaces []string

	mu       sync.RWMutex
	services map[string][]registry.ServiceKey // the slices are never changed in place
	// below counts the services at or under each name. A name with descendants exists:
	// NXDOMAIN for it would tell a resolver that they do not (RFC 8020).
	below map[string]int
}

// lookup returns the services of a name, and whether the name exists at all.
func (n *names) lookup(name string) (keys []registry.ServiceKey, exists bool) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	return n.services[name], n.below[name] > 0
}

// follow takes one task of the change feed. It reads the state under the lock, so the last
// task to run leaves the newest answer.
func (n *names) follow(task notify.ChangeTask) {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case task.Kind == notify.TaskResync || n.services == nil:
		n.services, n.below = map[string][]registry.ServiceKey{}, map[string]int{}
		for _, namespace := range n.namespaces {
			for _, service := range n.state.Services(namespace) {
				n.set(service.Key, true)
			}
		}
	case slices.Contains(n.namespaces, task.Key.Namespace):
		n.set(task.Key, n.state.Service(task.Key) != nil)
	}
}

func (n *names) set(key registry.ServiceKey, present bool) {
	for _, name := range namesOf(key) {
		keys := n.services[name]
		switch i := slices.Index(keys, key); {
		case present && i < 0:
			n.services[name] = append(slices.Clone(keys), key)
			n.count(name, 1)
		case !present && i >= 0:
			if n.services[name] = slices.Delete(slices.Clone(keys), i, i+1); len(keys) == 1 {
				delete(n.services, name)
			}
			n.count(name, -1)
		}
	}
}

// count adds delta to a name and to each of its ancestors.
func (n *names) count(name string, delta int) {
	for ; name != ""; _, name, _ = strings.Cut(name, ".") {
		if n.below[name] += delta; n.below[name] == 0 {
			delete(n.below, name)
		}
	}
}

// namesOf returns the plain name of a service and that of RFC 2782; none when DNS cannot
// spell it. The group must be one label, or a service could pose as one of another group.
func namesOf(key registry.ServiceKey) []string {
	if !isName(key.Name()) || !isLabel(key.Group()) {
		return nil
	}
	service, parent := strings.ToLower(key.Name()), strings.ToLower(key.Group()+"."+key.Namespace)
	return []string{service + "." + parent, "_" + service + "._tcp." + parent}
}

func isName(name string) bool {
	return !slices.ContainsFunc(strings.Split(name, "."), func(label string) bool { return !isLabel(label) })
}

// isLabel tells whether a text is a label that needs no escapes (RFC 1035, 2.3.4 for the length).
func isLabel(label string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_:"
	return label != "" && len(label) <= 63 && strings.Trim(label, allowed) == ""
}
