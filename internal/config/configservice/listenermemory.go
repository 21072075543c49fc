package configservice

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Memory of watches, in bytes.
const (
	// perWatch is a watch with its checksum and its entries in two maps, without its name.
	perWatch = 260
	// perKey is the set of a key's watches, which its first watch pays for.
	perKey = 280
	// freeWatching is what a listener holds without being counted: about 16 keys, more than most
	// applications have. It is less than inflight.Free because listeners stay.
	freeWatching = 8 << 10
)

// listenerMemory is what one listener's watches have reserved. It is used under the service's lock.
type listenerMemory struct{ hold inflight.Hold }

func newListenerMemory(pool *inflight.Pool, client config.Client) listenerMemory {
	m := listenerMemory{pool.Hold(inflight.Client{Addr: client.Address})}
	_ = m.hold.Take(inflight.Free - freeWatching) // the free part is never refused
	return m
}

// take fails with a registry.ErrTooManyInstances, after which SDKs listen again.
func (m *listenerMemory) take(bytes int) error {
	if err := m.hold.Take(int64(bytes)); err != nil {
		return registry.ErrTooManyInstances.Because(err.Error())
	}
	return nil
}

func (m *listenerMemory) give(bytes int) { m.hold.Give(int64(bytes)) }

func (n Name) size() int { return len(n.Tenant) + len(n.Group) + len(n.DataID) }

// costOf is the memory of a new watch, under the service's lock.
func (s *Service) costOf(n Name) uint16 {
	cost := perWatch + n.size()
	if s.watchers[n.Key()] == nil {
		cost += perKey
	}
	return uint16(cost)
}

// WatchingCost is the memory that a request takes while it adds some watches, beside what they keep.
func WatchingCost(watches, bytes int) int {
	const passing = 500 // in lists and maps, per watch
	return passing*watches + 2*bytes
}
