package conn

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/stats"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/fairshare"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/transport"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/pause"
)

// Table is all connections of this node. Make one with New, give it to the gRPC server as
// its transport.ConnWatcher and run it with Run. All methods are safe for concurrent use.
type Table struct {
	opts          Options
	metrics       *metrics
	subscriptions atomic.Int64
	demand        demand
	pauses        pause.Detector
	budget        *fairshare.Budget
	holds         *holds
	// briefly and postponed hold the pushes with a short and a long leeway.
	briefly, postponed *postponed
	memory             *inflight.Port
	accounts           accountWatch

	// mu guards the connections. No other lock is taken under it.
	mu        sync.RWMutex
	conns     map[*Conn]struct{}
	byID      map[string]*Conn
	versions  map[string]int     // of those in byID
	anonymous map[*Conn]struct{} // those that have shown no account, although they need one
	lastMs    int64

	// watchMu guards watched: connections with something that time decides about.
	watchMu sync.Mutex
	watched map[*Conn]struct{}
}

// New makes an empty Table.
func New(o Options) *Table {
	t := &Table{opts: o, conns: make(map[*Conn]struct{}), byID: make(map[string]*Conn), versions: make(map[string]int), watched: make(map[*Conn]struct{})}
	t.anonymous = make(map[*Conn]struct{})
	t.pauses.Shortest = longPause
	t.holds, t.memory = newHolds(), inflight.NewPort(o.Memory.Requests)
	t.briefly = newPostponed(o.Load, notify.ShortLeeway)
	t.postponed = newPostponed(o.Load, notify.LongLeeway)
	t.budget = fairshare.New(cmp.Or(o.PushBudget, DefaultPushBudget()))
	t.metrics = newMetrics(o.Metrics, t)
	return t
}

// TagConn is called by gRPC for each new connection: it makes the Conn.
func (t *Table) TagConn(ctx context.Context, info *stats.ConnTagInfo) context.Context {
	peer, ok := info.RemoteAddr.(*transport.Peer)
	if !ok {
		return ctx // not of our listener: calls on it are answered as unknown
	}
	now := time.Now()
	c := &Conn{identity: identity{addr: peer.AddrPort(), socket: peer.Socket, opened: now}, table: t, known: make(chan struct{})}
	c.active.Store(now.UnixNano())
	c.peer = wire.NewPeer(t.memory.Connect(c.addr.Addr().WithZone("").String()))
	c.pushing, c.kept = c.peer.Loan(), t.opts.Memory.Subscriptions.Hold(c.peer.Client())
	t.mu.Lock()
	t.lastMs = max(t.lastMs+1, now.UnixMilli())
	c.id = fmt.Sprintf("%d_%s_%d_%s_%d", t.lastMs, plainAddr(c), c.addr.Port(), t.opts.Node, t.opts.Epoch)
	t.conns[c] = struct{}{}
	t.mu.Unlock()
	return context.WithValue(ctx, connKey{}, c)
}

// plainAddr is the client's address as it may stand in an id.
func plainAddr(c *Conn) string {
	return strings.ReplaceAll(c.addr.Addr().WithZone("").String(), ":", "-")
}

// HandleConn is called by gRPC when a connection has ended.
func (t *Table) HandleConn(ctx context.Context, s stats.ConnStats) {
	if _, ended := s.(*stats.ConnEnd); ended {
		if c := From(ctx); c != nil {
			c.Close(ClientGone)
		}
	}
}

// setUp makes a connection known under its id; false when it has ended meanwhile.
func (t *Table) setUp(c *Conn, info Info) bool {
	c.info.Store(&info)
	t.metrics.opened(info)
	t.opts.Opened(c)
	t.mu.Lock()
	if _, open := t.conns[c]; !open {
		t.mu.Unlock()
		t.gone(c, ClientGone)
		return false
	}
	t.byID[c.id] = c
	t.countVersion(c, 1)
	var oldest *Conn
	if !c.authorized.Load() {
		oldest = t.crowdedOut()
		t.anonymous[c] = struct{}{}
	}
	t.mu.Unlock()
	if oldest != nil {
		oldest.Close(Anonymous)
	}
	return true
}

// countVersion needs mu.
func (t *Table) countVersion(c *Conn, n int) {
	info, _ := c.Info()
	version := cmp.Or(info.Version, "unknown")
	if t.versions[version] += n; t.versions[version] == 0 {
		delete(t.versions, version)
	}
}

// crowdedOut is the oldest connection without an account when there is no room for one
// more. It needs mu.
func (t *Table) crowdedOut() (oldest *Conn) {
	if len(t.anonymous) < t.opts.MaxAnonymous {
		return nil
	}
	for c := range t.anonymous {
		if oldest == nil || c.opened.Before(oldest.opened) {
			oldest = c
		}
	}
	delete(t.anonymous, oldest)
	return oldest
}

func (t *Table) unnamed(c *Conn) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.anonymous, c)
}

// remove forgets a connection that has ended.
func (t *Table) remove(c *Conn, why Reason) {
	t.watchMu.Lock()
	delete(t.watched, c)
	t.watchMu.Unlock()
	t.mu.Lock()
	delete(t.conns, c)
	delete(t.anonymous, c)
	_, known := t.byID[c.id]
	if delete(t.byID, c.id); known {
		t.countVersion(c, -1)
	}
	t.mu.Unlock()
	t.metrics.removed(why)
	if known {
		t.gone(c, why)
	}
}

// gone undoes what setUp told of a connection.
func (t *Table) gone(c *Conn, why Reason) {
	info, _ := c.Info()
	t.metrics.closed(info)
	t.opts.Ended(c, why)
}

// watch has a connection looked at by time. Connections' locks may be held.
func (t *Table) watch(c *Conn) {
	t.watchMu.Lock()
	defer t.watchMu.Unlock()
	t.watched[c] = struct{}{}
}

func (t *Table) stamp(s *registry.Service) int64 {
	if s == nil {
		return t.opts.State.DeletedStamp()
	}
	return s.Stamp
}

// ByID is a connection that has told who it is, nil when there is none.
func (t *Table) ByID(id string) *Conn {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.byID[id]
}

// All are the connections that have told who they are, in no order.
func (t *Table) All() []*Conn {
	t.mu.RLock()
	defer t.mu.RUnlock()
	all := make([]*Conn, 0, len(t.byID))
	for _, c := range t.byID {
		all = append(all, c)
	}
	return all
}

// Len is how many connections have told who they are.
func (t *Table) Len() int {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return len(t.byID)
}

// Subscriptions is how many lists all connections are told of.
func (t *Table) Subscriptions() int64 { return t.subscriptions.Load() }
