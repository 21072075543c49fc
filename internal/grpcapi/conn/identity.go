package conn

import (
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// identity is who a connection is.
type identity struct {
	id     string
	addr   netip.AddrPort
	socket *transport.Socket
	opened time.Time
	info   atomic.Pointer[Info]
	active atomic.Int64 // when the client was last heard of, by the wall
	used   atomic.Bool  // a call has come since the setup

	moveAsked  atomic.Pointer[time.Time] // see Conn.AskToMove
	subscriber atomic.Pointer[string]    // see SubscribesAs
}

// ID is the connection's id: unique over all nodes and all time.
func (c *identity) ID() string { return c.id }

// Addr is the client's end of the connection.
func (c *identity) Addr() netip.AddrPort { return c.addr }

// Opened is when the connection was made.
func (c *identity) Opened() time.Time { return c.opened }

// Secure tells whether it has TLS.
func (c *identity) Secure() bool { return c.socket.Secure() }

// Info is what the client said of itself; ok is false before it did.
func (c *identity) Info() (info Info, ok bool) {
	if p := c.info.Load(); p != nil {
		return *p, true
	}
	return Info{}, false
}

// SubscribesAs keeps the first application name that comes with a subscription: the Go SDK gives it nowhere else.
// It only names the connection in lists, and is not stored with its instances.
func (c *identity) SubscribesAs(app string) {
	if app != "" && app != "unknown" && c.subscriber.Load() == nil {
		c.subscriber.CompareAndSwap(nil, new(strings.Clone(clean(app))))
	}
}

// shownApp is the application's name for lists.
func (c *identity) shownApp(info Info) string {
	if name := c.subscriber.Load(); name != nil && info.App == "" {
		return *name
	}
	return info.App
}

// Touch notes that the client has made a call.
func (c *identity) Touch() {
	c.used.Store(true)
	c.heard()
}

func (c *identity) heard() { c.active.Store(time.Now().UnixNano()) }

// maxGrants bounds the grants of a connection: one for each permission that can exist, and room for
// renewed logins. A connection with more is closed, and its client starts afresh.
const maxGrants = account.MaxPermissions + 1_000

// grants are the credentials and permissions that a connection has used. Subscriptions and published
// instances outlast the calls that made them, so the connection ends when one grant is revoked.
type grants struct {
	mu   sync.Mutex
	seen map[account.Grant]struct{}
	list []account.Grant // only appended to, so hold reads it outside the lock
}

// add keeps a grant; it returns false when there is no room.
func (g *grants) add(grant account.Grant) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if _, found := g.seen[grant]; found || len(g.list) >= maxGrants {
		return found
	}
	if g.seen == nil {
		g.seen = map[account.Grant]struct{}{}
	}
	g.seen[grant], g.list = struct{}{}, append(g.list, grant)
	return true
}

// hold reports whether no grant is revoked.
func (g *grants) hold() bool {
	g.mu.Lock()
	list := g.list
	g.mu.Unlock()
	for _, grant := range list {
		if !grant.Holds() {
			return false
		}
	}
	return true
}
