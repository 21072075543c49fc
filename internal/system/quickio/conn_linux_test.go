package quickio

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/nettest"
)

func pair() (a, b *net.TCPConn, err error) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return nil, nil, err
	}
	defer l.Close()
	if a, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr)); err == nil {
		b, err = l.AcceptTCP()
	}
	return a, b, err
}

func mustPair(t *testing.T) (a, b *net.TCPConn) {
	t.Helper()
	a, b, err := pair()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { a.Close(); b.Close() })
	return a, b
}

func TestConn_IsANetConn(t *testing.T) {
	nettest.TestConn(t, func() (net.Conn, net.Conn, func(), error) {
		a, b, err := pair()
		return wrap(a), wrap(b), func() { a.Close(); b.Close() }, err
	})
}

func TestConn_WritesWholeThroughAFullBuffer(t *testing.T) {
	a, b := mustPair(t)
	if err := a.SetWriteBuffer(4096); err != nil {
		t.Fatal(err)
	}
	sent := make([]byte, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(sent) // never fails
	written := make(chan error, 1)
	go func() {
		var err error
		c, rest := wrap(a), sent
		for i := 0; len(rest) > 0 && err == nil; i++ {
			size := min(len(rest), []int{0, 1, most, most + 1}[i%4])
			var n int
			if n, err = c.Write(rest[:size]); err == nil && n != size {
				err = io.ErrShortWrite
			}
			rest = rest[size:]
		}
		written <- errors.Join(err, c.Close())
	}()
	got, err := io.ReadAll(wrap(b))
	if err = errors.Join(err, <-written); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d of %d bytes, or other ones: %v", len(got), len(sent), err)
	}
}

// net/http, gRPC and Raft tell failures apart by their type, operation and cause.
func TestConn_FailsAsPackageNetDoes(t *testing.T) {
	for name, fault := range map[string]func(own, peer *net.TCPConn) error{
		"closed":  func(own, _ *net.TCPConn) error { return own.Close() },
		"timeout": func(own, _ *net.TCPConn) error { return own.SetDeadline(time.Unix(1, 0)) },
		"reset":   func(_, peer *net.TCPConn) error { return errors.Join(peer.SetLinger(0), peer.Close()) },
		"end":     func(own, peer *net.TCPConn) error { return errors.Join(own.CloseWrite(), peer.CloseWrite()) },
	} {
		failures := func(through func(net.Conn) net.Conn) (all []string) {
			own, peer := mustPair(t)
			c := through(own)
			if err := fault(own, peer); err != nil {
				t.Fatal(err)
			}
			addresses := strings.NewReplacer(own.LocalAddr().String(), "own", own.RemoteAddr().String(), "peer")
			for _, call := range []func([]byte) (int, error){c.Read, c.Write} {
				n, err := call([]byte{0})
				all = append(all, addresses.Replace(fmt.Sprintf("%d, %T %T %v", n, err, errors.Unwrap(err), err)))
			}
			return all
		}
		if got, want := failures(wrap), failures(func(c net.Conn) net.Conn { return c }); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestConn_AllocatesNothing(t *testing.T) {
	a, b := mustPair(t)
	from, to, buf := wrap(a), wrap(b), []byte{0}
	if n := testing.AllocsPerRun(100, func() {
		if _, err := from.Write(buf); err != nil {
			t.Fatal(err)
		}
		if _, err := to.Read(buf); err != nil {
			t.Fatal(err)
		}
	}); n != 0 {
		t.Errorf("%v allocations for a write and a read", n)
	}
}
