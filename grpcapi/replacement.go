package grpcapi

import (
	"maps"
	"slices"
	"sync"
	"time"
	"weak"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/grpcapi/publish"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	// replacedWithin is how soon after a reconnect the Python SDK's other attempt replaces the connection. It takes about 8 s.
	replacedWithin = 20 * time.Second
	// replacedOnceIn is how long a node keeps an instance for that reason only once. A process that crashes in a loop takes
	// its instance over from its last run each time, and would otherwise stay listed.
	replacedOnceIn = 10 * time.Minute
	// redoneAfter is the least age of an instance that a redo takes over, since the first comes 30 s after the client's start.
	// A younger one belongs to another process that has started with this one.
	redoneAfter = 10 * time.Second
	// verdictWithin is how soon after a takeover the leader ends the earlier claim, unless its connection is alive.
	verdictWithin = 3 * time.Second
)

// takeover is a registration of what another session held.
type takeover struct {
	key  registry.InstanceKey
	from string
	at   time.Time
}

// replacements remembers the instances that were kept because their connection may have been replaced. It is safe for concurrent use.
type replacements struct {
	mu   sync.Mutex
	kept map[registry.InstanceKey]replacement
}

type replacement struct {
	connection string
	at         time.Time
}

// grant has the same result when it is repeated for a connection.
func (r *replacements) grant(key registry.InstanceKey, connection string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.kept, func(_ registry.InstanceKey, e replacement) bool { return time.Since(e.at) >= replacedOnceIn })
	if earlier, found := r.kept[key]; found {
		return earlier.connection == connection
	}
	if r.kept == nil {
		r.kept = map[registry.InstanceKey]replacement{}
	}
	r.kept[key] = replacement{connection, time.Now()}
	return true
}

// noteRegistration remembers a Python connection that registers what another one holds: its client has reconnected. If the
// other one is open here, they are more likely two workers that share a port.
func (s *Server) noteRegistration(c *conn.Conn, change publish.Change) {
	if len(change.Specs) == 0 || !c.SDK().ConnectsTwice || time.Since(c.Opened()) >= replacedWithin {
		return
	}
	if service := s.opts.State.Service(change.Service); service != nil {
		in := service.Instance(change.Specs[0].Address)
		if in != nil && in.Session != "" && s.conns.ByID(in.Session) == nil && time.Since(time.UnixMilli(in.Since)) >= redoneAfter {
			s.handshakes.joined.CompareAndSwap(weak.Make(c), nil, takeover{in.Address.In(service.Key), in.Session, time.Now()})
		}
	}
}

// mayBeReplaced reports whether a Python client has just reconnected with this connection. If it closes it now, that
// is probably for its other attempt, and it registers again only with its next redo, up to 30 s later.
func (s *Server) mayBeReplaced(c *conn.Conn) bool {
	if !c.SDK().ConnectsTwice || time.Since(c.Opened()) >= replacedWithin {
		return false
	}
	value, _ := s.handshakes.joined.Load(weak.Make(c))
	t, took := value.(takeover)
	if !took {
		return false
	}
	earlier, open := s.opts.State.Session(t.from)
	alive := open && time.Since(t.at) >= verdictWithin && slices.Contains(earlier.Publication(t.key.Service), t.key.Address())
	return !alive && s.replacements.grant(t.key, c.ID())
}
