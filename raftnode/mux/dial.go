package mux

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/quickio"
	"github.com/rollcall-io/rollcall/raftnode/internal/hints"
)

// Dial connects to a peer and runs the handshake, in the time of ctx, or within two
// seconds if that is less. target, unless empty, is the node (and incarnation) that
// must answer there. The error of a peer that refuses is a *RefusedError. Close ends all dials.
func (m *Mux) Dial(ctx context.Context, kind Kind, address string, target Identity) (*Conn, error) {
	if strings.HasPrefix(address, "unknown-") && !strings.Contains(address, ":") {
		return nil, fmt.Errorf("dial peer %s: another member has taken its address; start it at a new one, or remove it", address)
	}
	if m.opts.Hints.Applies(address) {
		return m.dialHinted(ctx, kind, address, target)
	}
	return m.dialVia(ctx, kind, address, address, target)
}

// dialVia connects to via, where the peer must have a certificate for address.
func (m *Mux) dialVia(ctx context.Context, kind Kind, address, via string, target Identity) (*Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	defer context.AfterFunc(m.life, cancel)()
	own := m.opts.credentials()
	overTLS := func(raw net.Conn) (channel, error) { return m.dialTLS(raw, own, address) }
	var failure error
	for _, open := range []opener{overTLS, dialOld} {
		raw, err := m.opts.Dial(ctx, via)
		if err != nil {
			return nil, fmt.Errorf("dial peer %s: %w", address, err)
		}
		conn, err := m.introduce(ctx, raw, open, own.Secret, kind, address, target)
		if err == nil {
			return conn, nil
		}
		raw.Close()
		failure = err
		if !errors.Is(err, errHungUp) || own.TLS != nil || !m.admitsOld() {
			break
		}
	}
	host, _, _ := net.SplitHostPort(address) // without one there is no name to look up
	m.tcp.Failed(host)
	return nil, fmt.Errorf("greet peer %s: %w", address, failure)
}

// opener makes a channel of a connection that this node has dialled.
type opener func(net.Conn) (channel, error)

func (m *Mux) introduce(ctx context.Context, raw net.Conn, open opener, secret []byte, kind Kind, address string, target Identity) (*Conn, error) {
	deadline, _ := ctx.Deadline()
	raw.SetDeadline(deadline)
	// A cancelled dial must not wait for a peer that never answers.
	stop := context.AfterFunc(ctx, func() { raw.SetDeadline(time.Unix(1, 0)) })
	defer stop()
	ch, err := open(quickio.Wrap(raw))
	if err != nil {
		return nil, err
	}
	self := m.opts.Self()
	theirs, err := dialHandshake(ch, secret, greeting{kind: kind, self: self, target: target})
	m.opts.Hints.Reached(address, hints.Hint{Node: theirs.self.Node, IP: hints.IPOf(raw.RemoteAddr())})
	if theirs.refusal != "" && m.opts.Referee != nil {
		m.opts.Referee.Refused(address, theirs.self, theirs.refusal)
	}
	if err != nil {
		return nil, err
	}
	if err := m.apart(self, theirs.self, ch.old); err != nil {
		return nil, err
	}
	if err := mismatch(target, theirs.self); err != nil {
		return nil, err
	}
	if !stop() {
		return nil, ctx.Err()
	}
	conn := &Conn{Conn: ch.Conn, Peer: theirs.self, mux: m, raw: raw, old: ch.old}
	if !m.keep(conn, false) {
		return nil, net.ErrClosed
	}
	boundSilence(raw, kind)
	return conn, raw.SetDeadline(time.Time{})
}

// mismatch tells why a node is not the wanted one; nil when it is.
func mismatch(want, got Identity) error {
	if want.Node != "" && want.Node != got.Node {
		return fmt.Errorf("node %s answers, node %s was wanted", got.Node, want.Node)
	}
	if want.Incarnation != "" && want.Incarnation != got.Incarnation {
		return fmt.Errorf("node %s answers as incarnation %s, %s was wanted", got.Node, got.Incarnation, want.Incarnation)
	}
	return nil
}

// Mismatch is the refusal of a connection that is meant for another node or another
// incarnation of this one; nil when it is meant for self or for whoever answers.
func Mismatch(target, self Identity) error { return mismatch(target, self) }
