package conn

import (
	"sync"

	"github.com/rollcall-io/rollcall/registry/account"
)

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
