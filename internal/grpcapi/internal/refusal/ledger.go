package refusal

import (
	"cmp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// redoPause is the least time between two checks whether a Go client should repeat what it was refused.
const redoPause = 5 * time.Second

// loginPause is how often a Go client with an outdated token is asked to repeat. A node cannot see when it has logged in again.
const loginPause = 30 * time.Second

// Connection is what a Ledger asks of its connection. The methods must not call the Ledger.
type Connection interface {
	// Subscriptions are those that the node follows for the client.
	Subscriptions() []Subject
	// Empty reports whether the connection has neither subscriptions nor registrations.
	Empty() bool
	// Held is the subscription memory that the connection holds, in bytes.
	Held() int64
	// Fits reports whether the connection could have some bytes more of it. If not, that counts as a refusal.
	Fits(bytes int64) bool
}

// Ledger keeps what one connection was refused. It is safe for concurrent use. Before Open the client is unknown; Short needs Open.
type Ledger struct {
	sdk  atomic.Pointer[sdk.Traits] // stored after conn
	conn Connection

	mu       sync.Mutex
	shortage shortage
	// The rest is for the Go SDK.
	rounds     rounds
	denied     time.Time // the oldest denial since the last redo
	outdated   time.Time // the oldest of those that a login may end
	overloaded bool
	repeats    bool // a subscription or write was refused, which the SDK keeps for its rounds
	nextRedo   time.Time
}

// Open says who the client is.
func (l *Ledger) Open(traits *sdk.Traits, conn Connection) {
	l.conn = conn
	l.sdk.Store(traits)
}

// SDK is what the client does.
func (l *Ledger) SDK() *sdk.Traits { return cmp.Or(l.sdk.Load(), sdk.Unknown) }

// Respond returns the response to a refused request. Known SDKs get one of the request's own type, since they take an
// ErrorResponse for a fault of the connection and hold up their other calls.
func (l *Ledger) Respond(r Refusal) *payload.Payload {
	fails := !l.SDK().SeesTypedFailures && r.repeatable()
	if l.SDK().RedoesInRounds {
		fails = l.failsGo(r)
	}
	if fails {
		return message.Error(r.Code, r.Text)
	}
	return message.Typed(r.Request, r.Code, r.Text)
}

func (l *Ledger) failsGo(r Refusal) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if r.Request == message.TypeServiceList && !l.repeats && l.shortage.bytes == 0 && l.conn.Empty() {
		return r.wantsGoError() // the round that this error starts has nothing to repeat, and so nothing to lose
	}
	now := time.Now()
	if r.Request != message.TypeServiceQuery && r.Request != message.TypeServiceList { // no round repeats those
		l.repeats = true
		l.overloaded = l.overloaded || r.Cause == Overloaded
		if r.Cause == Denied && l.denied.IsZero() {
			l.denied = now
		}
		if r.EndsWithLogin && l.outdated.IsZero() {
			l.outdated = now
		}
	}
	return r.wantsGoError() && l.rounds.fails(r.Subject.id(), l.conn, now)
}

// Served notes that a subscription has got its list.
func (l *Ledger) Served(s Subject) {
	if !l.SDK().RedoesInRounds {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rounds.awaited != nil || len(l.rounds.refused) > 0 {
		l.rounds.served(s.id(), time.Now())
	}
}

// RedoDue reports whether the client must be asked to repeat its subscriptions and registrations, because a cause
// for which it was refused may have ended. Only the Go SDK needs that. accounts is when they last changed.
func (l *Ledger) RedoDue(now, accounts time.Time) bool {
	if !l.SDK().RedoesInRounds {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	due := l.overloaded || !l.denied.IsZero() && !accounts.Before(l.denied)
	due = due || !l.outdated.IsZero() && now.Sub(l.outdated) >= loginPause
	if !l.rounds.idle(now) || !due && l.shortage.bytes == 0 || now.Before(l.nextRedo) {
		return false
	}
	if l.nextRedo = now.Add(redoPause); !due && !l.conn.Fits(l.shortage.bytes) {
		return false
	}
	l.denied, l.overloaded, l.shortage = time.Time{}, false, shortage{}
	l.outdated = time.Time{}
	l.rounds.await(l.conn, now)
	return true
}
