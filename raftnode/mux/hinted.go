package mux

import (
	"cmp"
	"context"
	"net"
	"time"
)

// headStart is how long the advertised address is tried alone. The old address of a pod usually drops packets, so
// waiting for its failure would use up the time of the dial.
const headStart = 250 * time.Millisecond

// dialHinted tries a member's name, and also its hint if the name fails or is silent. The error is that of the name.
// A hint's use is logged, since doctor reaches the member the same way and would not show the failing name.
func (m *Mux) dialHinted(ctx context.Context, kind Kind, address string, target Identity) (*Conn, error) {
	if h, found := m.opts.Hints.For(address); found {
		target.Node = cmp.Or(target.Node, h.Node) // another member may have been given its old IP address
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failed, result := make(chan struct{}), make(chan *Conn)
	go func() {
		conn := m.tryHint(ctx, kind, address, target, failed)
		if conn != nil {
			cancel()
		}
		result <- conn
	}()
	conn, err := m.dialVia(ctx, kind, address, address, target)
	if err == nil {
		cancel()
		if spare := <-result; spare != nil {
			spare.Close()
		}
		return conn, nil
	}
	close(failed)
	conn = <-result
	if conn == nil {
		m.opts.Hints.Missed()
		return nil, err
	}
	m.mu.Lock()
	conn.hintFor = address
	m.mu.Unlock()
	if m.seen.pass("hint " + address) {
		m.opts.Log.Warn("a member's name does not lead to it yet; using the address from which it calls", "address", address, "via", conn.RemoteAddr())
	}
	return conn, nil
}

// tryHint makes at most one attempt, and returns nil unless the member that has called responds. While the name is
// silent it waits for a hint to arrive.
func (m *Mux) tryHint(ctx context.Context, kind Kind, address string, target Identity, failed <-chan struct{}) *Conn {
	for last := false; !last; {
		select {
		case <-ctx.Done():
			return nil
		case <-failed:
			last = true
		case <-time.After(headStart):
		}
		h, found := m.opts.Hints.For(address)
		caller := Identity{Node: h.Node, Incarnation: h.Incarnation}
		if found && mismatch(target, caller) == nil {
			_, port, _ := net.SplitHostPort(address)
			conn, _ := m.dialVia(ctx, kind, address, net.JoinHostPort(h.IP.String(), port), caller)
			return conn
		}
	}
	return nil
}

// closeDoubted closes the connections to hints that have turned out to lead to a second process, such as a clone of a
// member that has now returned. The next dial goes by the name.
func (m *Mux) closeDoubted() {
	var doubted []*Conn
	m.mu.Lock()
	for c := range m.conns {
		if c.hintFor != "" && m.opts.Hints.Doubts(c.hintFor) {
			doubted = append(doubted, c)
		}
	}
	m.mu.Unlock()
	for _, c := range doubted {
		c.Close()
	}
}
