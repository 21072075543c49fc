package main

import (
	"context"
	"io"
	"net"
	"strconv"
	"sync"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// host gives a client a loopback address of its own, which no SDK can be told to connect from. It relays both
// ports of one node.
type host struct {
	ip string
	// server is what the client takes for the node's address.
	server  string
	cancel  context.CancelFunc
	running sync.WaitGroup
}

func newHost(ctx context.Context, ip string, n *cluster.Node) (*host, error) {
	nodeIP, port, _ := net.SplitHostPort(n.HTTP)
	number, _ := strconv.Atoi(port)
	ctx, cancel := context.WithCancel(ctx)
	h := &host{ip: ip, server: net.JoinHostPort(ip, port), cancel: cancel}
	for _, port := range []string{port, strconv.Itoa(number + 1000)} {
		l, err := net.Listen("tcp", net.JoinHostPort(ip, port))
		if err != nil {
			h.close()
			return nil, err
		}
		context.AfterFunc(ctx, func() { _ = l.Close() })
		h.running.Go(func() {
			for in, err := l.Accept(); err == nil; in, err = l.Accept() {
				h.running.Go(func() { h.carry(ctx, in, net.JoinHostPort(nodeIP, port)) })
			}
		})
	}
	return h, nil
}

func (h *host) carry(ctx context.Context, in net.Conn, to string) {
	defer in.Close()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(h.ip)}}
	out, err := dialer.DialContext(ctx, "tcp", to)
	if err != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { _ = out.Close() })()
	h.running.Go(func() {
		_, _ = io.Copy(out, in)
		_ = out.Close()
	})
	_, _ = io.Copy(in, out)
}

func (h *host) close() {
	h.cancel()
	h.running.Wait()
}
