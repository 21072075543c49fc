package proofs

import (
	"context"
	"io"
	"net"
	"net/netip"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// startGrayRelay gives a client a loopback address of its own, since no SDK can be told to connect from one. It relays
// both ports of a node until the test ends, and returns the address that the client must take for the node's.
func startGrayRelay(t *testing.T, ip string, n *cluster.Node) string {
	own := netip.MustParseAddr(ip)
	node := netip.MustParseAddrPort(n.HTTP)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	for _, port := range []uint16{node.Port(), node.Port() + 1000} {
		listener, err := net.Listen("tcp", netip.AddrPortFrom(own, port).String())
		must(t, err)
		context.AfterFunc(t.Context(), func() { _ = listener.Close() })
		target := netip.AddrPortFrom(node.Addr(), port).String()
		running.Go(func() {
			for {
				in, err := listener.Accept()
				if err != nil {
					return
				}
				running.Go(func() { grayCarry(t.Context(), &running, in, ip, target) })
			}
		})
	}
	return netip.AddrPortFrom(own, node.Port()).String()
}

func grayCarry(ctx context.Context, running *sync.WaitGroup, in net.Conn, from, to string) {
	defer in.Close()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	out, err := dialer.DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	stop := context.AfterFunc(ctx, func() { _ = out.Close() })
	defer stop()
	running.Go(func() {
		_, _ = io.Copy(out, in)
		_ = out.Close()
	})
	_, _ = io.Copy(in, out)
}
