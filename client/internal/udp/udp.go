// Package udp receives the pushes of servers. Each is a hint that a service changed and
// nothing more, since anybody can send one.
package udp

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// maxPush bounds what a compressed push unpacks to.
const maxPush = 8 << 20

// retryPause is after an error of one datagram, such as an unreachable peer.
const retryPause = 500 * time.Millisecond

// Options are what a Receiver needs, all of it.
type Options struct {
	IP      string        // where servers push to; empty for LocalIP
	LocalIP func() string // this host's address towards the servers
	Logger  *slog.Logger
	// Spawn starts a goroutine that the client waits for; false when it no longer does.
	Spawn func(func()) bool
	// Hint is told which service has changed, and the stamp of its list.
	Hint func(name naming.ServiceName, stamp int64)
	// WhenHeld, unless nil, calls done when that list is in place. It must not block.
	WhenHeld func(name naming.ServiceName, stamp int64, done func())
}

// Receiver is the UDP socket, opened when the first service needs it. It is safe for
// concurrent use.
type Receiver struct {
	ctx  context.Context
	opts Options

	mu     sync.Mutex
	conn   sockets.UDPConn
	ip     string
	failed bool
	ended  bool
}

// New makes a Receiver, which is to be closed when ctx ends.
func New(ctx context.Context, o Options) *Receiver { return &Receiver{ctx: ctx, opts: o} }

// Address is where servers shall push to; port 0 when there is no socket. The first call
// opens it, and may look up a server's name for that.
func (p *Receiver) Address() (ip string, port int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.conn == nil && !p.open() {
		return "", 0
	}
	return p.ip, p.conn.LocalAddr().(*net.UDPAddr).Port
}

// open makes the socket; the mutex is held.
func (p *Receiver) open() bool {
	if p.failed || p.ended {
		return false
	}
	p.ip = p.opts.IP
	if p.ip == "" {
		p.ip = p.opts.LocalIP()
	}
	conn, err := sockets.ListenUDP("udp", &net.UDPAddr{})
	if err != nil {
		p.failed = true
		p.opts.Logger.Warn("no socket for pushes, lists are asked for instead", "error", err)
		return false
	}
	p.conn = conn
	if !p.opts.Spawn(func() { p.receive(conn) }) {
		_ = conn.Close() // nothing was sent
		p.conn = nil
		return false
	}
	return true
}

// Close ends the socket, and lets none be opened any more.
func (p *Receiver) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ended = true
	if p.conn != nil {
		_ = p.conn.Close() // ends receive
	}
}

func (p *Receiver) receive(conn sockets.UDPConn) {
	b := make([]byte, 65536)
	for {
		n, from, err := conn.ReadFromUDPAddrPort(b)
		if err != nil {
			if p.ctx.Err() != nil {
				return
			}
			if !backoff.Pause(p.ctx, retryPause) {
				return
			}
			continue
		}
		p.take(conn, from, b[:n])
	}
}

// take treats a datagram as the hint that it is: anybody can send one.
func (p *Receiver) take(conn sockets.UDPConn, from netip.AddrPort, b []byte) {
	name, stamp, ack := parsePush(b)
	if ack == nil {
		return
	}
	p.opts.Hint(name, stamp)
	acknowledge := func() { _, _ = conn.WriteToUDPAddrPort(ack, from) } // without it the server sends once more
	if p.opts.WhenHeld == nil {
		acknowledge()
		return
	}
	p.opts.WhenHeld(name, stamp, acknowledge)
}

// parsePush reads a push and makes its acknowledgement, nil when it is none.
func parsePush(b []byte) (name naming.ServiceName, stamp int64, ack []byte) {
	if bytes.HasPrefix(b, []byte{0x1f, 0x8b}) {
		z, err := gzip.NewReader(bytes.NewReader(b))
		if err != nil {
			return name, 0, nil
		}
		if b, err = io.ReadAll(io.LimitReader(z, maxPush)); err != nil {
			return name, 0, nil
		}
	}
	var packet struct {
		Type        string
		Data        string
		LastRefTime json.Number
	}
	if json.Unmarshal(b, &packet) != nil || packet.Type != "dom" && packet.Type != "service" {
		return name, 0, nil
	}
	var l struct {
		Name        string
		LastRefTime int64
	}
	if json.Unmarshal([]byte(packet.Data), &l) != nil {
		return name, 0, nil
	}
	name, err := naming.NormalName(naming.ServiceName{Name: l.Name})
	if err != nil {
		return name, 0, nil
	}
	ack, err = json.Marshal(map[string]string{"type": "push-ack", "lastRefTime": packet.LastRefTime.String(), "data": ""})
	if err != nil {
		return name, 0, nil
	}
	return name, l.LastRefTime, ack
}
