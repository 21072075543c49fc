package reach

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// bridgedFor is how long a read by the bridge counts. Nacos keeps the copies of a stopped bridge for up to three minutes.
const bridgedFor = 5 * time.Minute

// bridges remembers when the bridge to Nacos has last read instances of each namespace at this node.
type bridges struct {
	mu   sync.Mutex
	read map[string]time.Time
}

// BridgeHasRead notes a read of some namespaces that have instances.
func (r *Reach) BridgeHasRead(namespaces []string) {
	b := &r.bridges
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.read == nil {
		b.read = map[string]time.Time{}
	}
	maps.DeleteFunc(b.read, func(_ string, at time.Time) bool { return time.Since(at) >= bridgedFor })
	for _, id := range namespaces {
		b.read[id] = time.Now()
	}
}

// serve reports whether a bridge has lately read the namespace of one of some services.
func (b *bridges) serve(services []registry.ServiceKey) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.ContainsFunc(services, func(k registry.ServiceKey) bool {
		at, found := b.read[k.Namespace]
		return found && time.Since(at) < bridgedFor
	})
}
