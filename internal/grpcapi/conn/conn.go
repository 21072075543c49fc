package conn

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/connstate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/refusal"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/coalesce"
)

// answering is how long an answer has to reach the client before its connection ends.
const answering = 200 * time.Millisecond

// ErrEnded says that a connection has ended.
var ErrEnded = errors.New("connection ended")

// Stream is the server's side of a connection's stream.
type Stream interface {
	payload.Stream
	// UseGzip switches to gzip if the client offers that and nothing was sent yet. Every message must then come from
	// payload.Gzipped.
	UseGzip() bool
}

// Conn is one client's connection. All methods are safe for concurrent use, and none waits
// for the client.
type Conn struct {
	identity
	table      *Table
	authorized atomic.Bool
	password   atomic.Pointer[account.Caller]
	grants     grants
	refusals   refusal.Ledger
	known      chan struct{} // closed when the client has told who it is

	peer  *wire.Peer
	state connstate.State

	// Only the first Close records its reason, and whether the client may go on using its lists. That happens outside mu,
	// because Options.Stays may call the connection.
	ending sync.Once
	why    Reason
	stays  bool

	// writer is the goroutine that sends, while there is one. pushing holds its present message.
	writer  sync.WaitGroup
	pushing inflight.Loan

	// mu guards all below. The table's locks may be taken under it.
	mu        sync.Mutex
	stream    Stream // nil before the setup
	gzip      bool   // the stream is compressed; set with it
	ended     bool
	writing   bool
	since     time.Time // when the message that is being sent was begun
	lastID    uint64
	asked     time.Time // when a detection was sent that is not answered
	doomed    Reason    // why it is to end, and when, once its answers are out
	doom      time.Time
	control   []control
	ready     coalesce.Queue[*delivery, struct{}] // for the writer
	subs      subscriptions
	views     int
	lacking   int                         // the deliveries whose client lacks a change
	postponed [notify.LongLeeway + 1]bool // it waits for resume, by leeway
	kept      inflight.Hold               // subscriptions and fuzzy watches
	notices   map[Notice]*notice
	succeeded map[uint64]uint64 // see RememberRegistration
	unserved  *consumers.Link   // nil until a subscription is refused
	acks      map[string]*awaited
	later     map[*delivery]time.Time // those that are to be sent again; for the zero time see repeatAfterArrival
}

// SDK is what the client's library does. It is sdk.Unknown until the connection is set up.
func (c *Conn) SDK() *sdk.Traits { return c.refusals.SDK() }

// State is what package grpcapi keeps on the connection.
func (c *Conn) State() *connstate.State { return &c.state }

// PasswordCaller is whom password headers last authenticated on the connection, or nil.
func (c *Conn) PasswordCaller() account.Caller {
	if who := c.password.Load(); who != nil {
		return *who
	}
	return nil
}

// SetPasswordCaller sets what PasswordCaller returns.
func (c *Conn) SetPasswordCaller(who account.Caller) { c.password.Store(&who) }

// Authorized notes that the client has shown an account. The connection ends when the grant is revoked.
func (c *Conn) Authorized(grant account.Grant) {
	if !c.grants.add(grant) {
		c.CloseSoon(Revoked) // Close calls out, and the caller may hold a lock
	}
	if !c.authorized.Swap(true) {
		c.table.unnamed(c)
	}
}

// Ended tells whether the connection has ended.
func (c *Conn) Ended() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// WasRevoked tells whether the connection has ended as Revoked.
func (c *Conn) WasRevoked() bool { return c.Ended() && c.why == Revoked }

// Close ends the connection, once: the client notices at once and makes a new one.
func (c *Conn) Close(why Reason) {
	c.ending.Do(func() { c.why, c.stays = why, c.table.opts.Stays != nil && c.table.opts.Stays(c, why) })
	c.mu.Lock()
	if c.ended {
		c.mu.Unlock()
		return
	}
	c.unserved.End(c.stays)
	if c.stays {
		c.remember()
	} else {
		c.rememberClosed()
	}
	c.ended = true
	subs, acks := c.subs, c.acks
	c.table.subscriptions.Add(-int64(c.views))
	for _, s := range subs {
		for _, v := range s.views {
			c.endView(v)
		}
	}
	for _, n := range c.notices {
		c.drop(n)
	}
	c.subs, c.acks, c.control, c.later, c.views = nil, nil, nil, nil, 0
	c.kept.Release()
	c.mu.Unlock()
	_ = c.socket.Close() // whatever became of it, it is of no use any more
	c.peer.Close()
	for _, s := range subs {
		if s.cancel != nil {
			s.cancel()
		}
	}
	for _, a := range acks {
		if a.done != nil {
			a.done(false)
		}
	}
	c.table.remove(c, c.why)
}

// CloseSoon ends the connection when the answer to the call that is under way had time to
// reach the client.
func (c *Conn) CloseSoon(why Reason) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.doomed == "" {
		c.doomed, c.doom = why, time.Now().Add(answering)
	}
	c.table.watch(c)
}

// AwaitSetup waits until the client has told who it is, false when it did not before ctx
// ended. Calls may overtake the stream's first message.
func (c *Conn) AwaitSetup(ctx context.Context) bool {
	if c.IsSetUp() {
		return true
	}
	select {
	case <-c.known:
		return true
	case <-ctx.Done():
		return false
	}
}

// IsSetUp reports whether the client has told who it is. It does not block.
func (c *Conn) IsSetUp() bool {
	select {
	case <-c.known:
		return true
	default:
		return false
	}
}

// Serve is the stream of the connection, whose first message told info. Once the connection
// is known to the Table it calls begun. It hands on what the client sends to took until the
// stream ends, and ends the connection with it. A second stream on the same connection is
// refused.
func (c *Conn) Serve(s Stream, info Info, begun func(), took func(*payload.Payload)) error {
	c.mu.Lock()
	if c.ended || c.stream != nil {
		c.mu.Unlock()
		return ErrEnded
	}
	traits := sdk.Of(info.Version)
	c.stream, c.gzip = s, !traits.NoGzip && s.UseGzip()
	c.mu.Unlock()
	c.refusals.Open(traits, subscriber{c})
	defer c.writer.Wait()
	leftOver := false
	defer func() {
		if leftOver {
			c.CloseSoon(NotSetUp) // after the stream's status
		} else {
			c.Close(ClientGone)
		}
	}()
	c.used.Store(false)
	if !c.table.setUp(c, info) {
		return ErrEnded
	}
	close(c.known)
	begun()
	for ; !leftOver; leftOver = c.isLeftOver() {
		p, err := s.Recv()
		if err != nil {
			return nil // the client's end of it; there is nobody to tell
		}
		c.heard()
		took(p)
	}
	return nil
}

// isLeftOver reports whether a Python client, which has just responded on the stream, does not use this connection: it
// would have made its redo by now, even if a reconnect has ended its health checks.
// That SDK leaves the connection of a failed negotiation open. If its
// stream breaks later, the SDK gives up its working connection too, but it ignores a stream that ends without an error.
func (c *Conn) isLeftOver() bool {
	const margin = 10 * time.Second
	return !c.used.Load() && c.SDK().ConnectsTwice && time.Since(c.opened) >= c.SDK().Redo+margin
}

type connKey struct{}

// From is the connection that a call or stream came on.
func From(ctx context.Context) *Conn {
	c, _ := ctx.Value(connKey{}).(*Conn)
	return c
}

// Reason says why a connection ended; metrics show it.
type Reason string

// The reasons.
const (
	ClientGone    Reason = "client_gone"    // the client closed it or vanished
	Silent        Reason = "silent"         // no answer to a detection
	Blocked       Reason = "blocked"        // the client does not read
	NotSetUp      Reason = "not_set_up"     // no stream in time, or one that was never used
	Anonymous     Reason = "anonymous"      // too many clients without an account
	Unregistered  Reason = "unregistered"   // it called without a stream, and is to start anew
	SessionClosed Reason = "session_closed" // the cluster closed its session
	Revoked       Reason = "revoked"        // a credential or permission that it used is gone
	Operator      Reason = "operator"
	Fenced        Reason = "fenced"  // this node is cut off from the cluster
	Drained       Reason = "drained" // this node stops
	NotReady      Reason = "not_ready"
	NoRoom        Reason = "no_room" // another node has the subscription memory that this one lacks
)

// Keeps tells whether the client is taken to be alive and to come back elsewhere, so that
// what it publishes is to stay until it did.
func (r Reason) Keeps() bool {
	switch r {
	case Blocked, Operator, Fenced, Drained, Anonymous, Revoked, Unregistered, NoRoom, NotSetUp:
		return true
	}
	return false
}
