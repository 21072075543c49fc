package mux

import (
	"net"
	"net/netip"
	"time"
)

const (
	// A connection on which nothing is said is probed after keepAliveIdle, and given up
	// after keepAliveCount probes without an answer.
	keepAliveIdle     = time.Second
	keepAliveInterval = 500 * time.Millisecond
	keepAliveCount    = 3
	// addressLook is how often it is looked whether the addresses of this node are still
	// those of its connections.
	addressLook = 500 * time.Millisecond
)

// boundSilence ends a connection whose peer says nothing. Connections that are no TCP
// sockets, as in tests, stay as they are.
func boundSilence(raw net.Conn, kind Kind) {
	if tcp, is := raw.(*net.TCPConn); is {
		// One that was closed meanwhile tells at the next read.
		_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{
			Enable: true, Idle: keepAliveIdle, Interval: keepAliveInterval, Count: keepAliveCount,
		})
	}
	setUserTimeout(raw, kind)
}

// watchAddresses closes connections from addresses that this node has lost: no answer
// finds its way to them, and it would be found out only when a call has waited for one. It also
// closes those with nodes of other clusters.
func (m *Mux) watchAddresses() {
	defer m.group.Done()
	tick := time.NewTicker(addressLook)
	defer tick.Stop()
	for {
		select {
		case <-m.life.Done():
			return
		case <-tick.C:
		}
		m.closeLost()
		m.closeApart()
		m.closeDoubted()
	}
}

// closeLost closes the connections whose own address is gone.
func (m *Mux) closeLost() {
	bound := m.bound()
	if len(bound) == 0 {
		return
	}
	all, err := m.opts.Addresses()
	if err != nil {
		return // the next look may know
	}
	present := make(map[netip.Addr]bool, len(all))
	for _, a := range all {
		if prefix, err := netip.ParsePrefix(a.String()); err == nil {
			present[prefix.Addr().Unmap()] = true
		}
	}
	for c, address := range bound {
		if !present[address] {
			m.opts.Log.Info("closing a connection from an address that is gone", "address", address, "peer", c.Peer.Node)
			c.Close()
		}
	}
}

// bound are the connections that can lose their own address. Those of the loopback cannot.
func (m *Mux) bound() map[*Conn]netip.Addr {
	m.mu.Lock()
	defer m.mu.Unlock()
	bound := make(map[*Conn]netip.Addr)
	for c := range m.conns {
		own, err := netip.ParseAddrPort(c.raw.LocalAddr().String())
		if address := own.Addr().Unmap().WithZone(""); err == nil && !address.IsLoopback() {
			bound[c] = address
		}
	}
	return bound
}
