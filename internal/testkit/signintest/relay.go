package signintest

import (
	"crypto/tls"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// Relay stands before a server, which a test can then take off the network and bring back.
type Relay struct {
	Addr string
	// Down makes the relay hang up on new connections.
	Down atomic.Bool
}

// StartRelay passes connections on to an address until the test ends. With a config it ends TLS for that server.
func StartRelay(t testing.TB, to string, config *tls.Config) *Relay {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if config != nil {
		listener = tls.NewListener(listener, config)
	}
	r := &Relay{Addr: listener.Addr().String()}
	var all sync.WaitGroup
	all.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			all.Go(func() { r.pass(client, to, &all) })
		}
	})
	t.Cleanup(func() { listener.Close(); all.Wait() })
	return r
}

func (r *Relay) pass(client net.Conn, to string, all *sync.WaitGroup) {
	defer client.Close()
	if r.Down.Load() {
		return
	}
	server, err := net.Dial("tcp", to)
	if err != nil {
		return
	}
	defer server.Close()
	all.Go(func() { forward(client, server) })
	forward(server, client)
}

// forward hides the sockets from io.Copy, whose pool of pipes would look like a leak.
func forward(to, from net.Conn) {
	_, _ = io.Copy(struct{ io.Writer }{to}, struct{ io.Reader }{from}) // either side may hang up
	to.Close()
}
