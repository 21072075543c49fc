package loadgen

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
)

// subscriptionsPerApp is the number of services that an application of a fleet start calls.
const subscriptionsPerApp = 10

// heldLists follows which applications of a fleet start have got the full lists of their services.
// It is safe for concurrent use.
type heldLists struct {
	each     int             // subscriptions of an application
	appAt    map[string]int  // by IP
	full     []atomic.Uint32 // by application, a bit for each of its services
	done     atomic.Int64    // applications with all bits
	pushes   atomic.Int64
	complete chan struct{} // closed when all applications are done
}

// newHeldLists takes at least two services' worth of applications. With fewer than minApps, each
// subscribes to all other services.
func newHeldLists(apps int) *heldLists {
	h := &heldLists{appAt: make(map[string]int, apps), full: make([]atomic.Uint32, apps), complete: make(chan struct{})}
	h.each = min(subscriptionsPerApp, apps/instancesPerService-1)
	for app := range apps {
		h.appAt[ipOf(app)] = app
	}
	return h
}

// servicesOf returns what an application subscribes to: never its own service, and such that all
// services have the same number of subscribers.
func (h *heldLists) servicesOf(app int) []int {
	services := make([]int, h.each)
	all, own, place := len(h.full)/instancesPerService, app/instancesPerService, app%instancesPerService
	for i := range services {
		services[i] = (own + 1 + (place*h.each+i)%(all-1)) % all
	}
	return services
}

func (h *heldLists) pushed(app int, hosts []simclient.Instance) {
	h.pushes.Add(1)
	h.received(app, hosts)
}

// received takes a list from a response or a push. A full list stays held, because a response may
// be read after a push that is newer.
func (h *heldLists) received(app int, hosts []simclient.Instance) {
	service, ok := h.filledBy(hosts)
	if !ok {
		return
	}
	i := slices.Index(h.servicesOf(app), service)
	if i < 0 {
		return
	}
	all := uint32(1)<<h.each - 1
	if was := h.full[app].Or(1 << i); was != all && was|1<<i == all && int(h.done.Add(1)) == len(h.full) {
		close(h.complete)
	}
}

// filledBy returns the service whose instances, all of them and no others, are hosts.
func (h *heldLists) filledBy(hosts []simclient.Instance) (service int, ok bool) {
	if len(hosts) != instancesPerService {
		return 0, false
	}
	service = h.appAt[hosts[0].IP] / instancesPerService
	var seen [instancesPerService]bool
	for _, host := range hosts {
		app, known := h.appAt[host.IP]
		if !known || app/instancesPerService != service || seen[app%instancesPerService] {
			return 0, false
		}
		seen[app%instancesPerService] = true
	}
	return service, true
}

// await blocks until all applications are done, for at most limit.
func (h *heldLists) await(ctx context.Context, limit time.Duration) {
	select {
	case <-h.complete:
	case <-time.After(limit):
	case <-ctx.Done():
	}
}

func (h *heldLists) counts() (done, pushes int) { return int(h.done.Load()), int(h.pushes.Load()) }
