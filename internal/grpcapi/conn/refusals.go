package conn

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/refusal"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Refusals is what the connection was refused.
func (c *Conn) Refusals() *refusal.Ledger { return &c.refusals }

// redo asks a client to repeat what it was refused, if that is due. The Go SDK takes a request to move that names no
// server as a reason to check its connection, which it keeps, and then repeats its subscriptions and registrations.
func (c *Conn) redo(now, accountsChanged time.Time) {
	if c.IsSetUp() && c.refusals.RedoDue(now, accountsChanged) {
		c.Send(func(request string) *payload.Payload { return message.Reset(request, c.id, "", "") }, nil)
	}
}

// accountWatch notices changes of the accounts. Only the sweeper uses it.
type accountWatch struct {
	seen    *account.Accounts
	changed time.Time
}

// lastChange is when a call last found the accounts changed.
func (w *accountWatch) lastChange(s State, now time.Time) time.Time {
	if present := s.Accounts(); present != w.seen {
		w.seen, w.changed = present, now
	}
	return w.changed
}

// subscriber is a Conn as a refusal.Connection.
type subscriber struct{ conn *Conn }

func (s subscriber) Subscriptions() []refusal.Subject {
	s.conn.mu.Lock()
	defer s.conn.mu.Unlock()
	all := make([]refusal.Subject, 0, s.conn.views)
	for _, sub := range s.conn.subs {
		for _, v := range sub.views {
			all = append(all, refusal.Subject{Service: v.sub.key, Clusters: v.clusters, Subscribes: true})
		}
	}
	return all
}

func (s subscriber) Empty() bool {
	publishes := s.conn.table.opts.Publishes
	if publishes != nil && publishes(s.conn) {
		return false
	}
	s.conn.mu.Lock()
	defer s.conn.mu.Unlock()
	return s.conn.views == 0
}

func (s subscriber) Held() int64 {
	s.conn.mu.Lock()
	defer s.conn.mu.Unlock()
	return s.conn.kept.Bytes()
}

func (s subscriber) Fits(bytes int64) bool {
	if s.conn.Reserve(bytes) != nil {
		return false
	}
	s.conn.Unreserve(bytes)
	return true
}
