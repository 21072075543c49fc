// Package sockets opens sockets as package net does, unless a test has given the calling goroutine another
// network. Nodes, commands and the Go client use it, so that they can run in virtual time: a goroutine that
// waits on a real socket stops the clock of testing/synctest. It starts no goroutines.
package sockets

import (
	"context"
	"net"
	"net/netip"
)

// Network stands in for the operating system's. Listen and Dial are TCP; addresses are host:port.
type Network interface {
	Listen(address string) (net.Listener, error)
	Dial(ctx context.Context, address string) (net.Conn, error)
	// DialFrom is Dial from a source address, if that is valid.
	DialFrom(ctx context.Context, source netip.Addr, address string) (net.Conn, error)
	ListenUDP(address string) (UDPConn, error)
}

// UDPConn is the part of net.UDPConn that pushes and DNS need. Its LocalAddr is a *net.UDPAddr.
type UDPConn interface {
	net.PacketConn
	ReadFromUDPAddrPort(b []byte) (int, netip.AddrPort, error)
	WriteToUDPAddrPort(b []byte, to netip.AddrPort) (int, error)
	SetReadBuffer(bytes int) error
	SetWriteBuffer(bytes int) error
}

// Substitute returns the calling goroutine's network, or nil for that of the operating system.
// Only package memnet sets it, when a test binary starts.
var Substitute = func() Network { return nil }

// Listen is net.Listen for TCP.
func Listen(network, address string) (net.Listener, error) {
	if n := Substitute(); n != nil {
		return n.Listen(address)
	}
	return net.Listen(network, address)
}

// ListenUDP is net.ListenUDP.
func ListenUDP(network string, address *net.UDPAddr) (UDPConn, error) {
	if n := Substitute(); n != nil {
		return n.ListenUDP(address.String())
	}
	conn, err := net.ListenUDP(network, address)
	if err != nil {
		return nil, err
	}
	return conn, nil
}

// ListenPacket is net.ListenPacket for UDP.
func ListenPacket(network, address string) (net.PacketConn, error) {
	if n := Substitute(); n != nil {
		return n.ListenUDP(address)
	}
	return net.ListenPacket(network, address)
}

// Dialer is net.Dialer for TCP.
type Dialer net.Dialer

// DialContext is that of net.Dialer.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	n := Substitute()
	if n == nil {
		return (*net.Dialer)(d).DialContext(ctx, network, address)
	}
	if d.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.Timeout)
		defer cancel()
	}
	var source netip.Addr
	if local, ok := d.LocalAddr.(*net.TCPAddr); ok {
		source = local.AddrPort().Addr().Unmap()
	}
	return n.DialFrom(ctx, source, address)
}

// Dial is DialContext of a Dialer without settings.
func Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return new(Dialer).DialContext(ctx, network, address)
}
