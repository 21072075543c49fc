package server

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/hashicorp/go-hclog"
	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// allPorts are the options of a lone node with every listener on. When the test ends, no goroutine
// that it started may be left, so these tests do not run in parallel.
func allPorts(t *testing.T) Options {
	before := goleak.IgnoreCurrent()
	t.Cleanup(func() { goleak.VerifyNone(t, before) })
	o := DefaultOptions()
	for _, address := range []*string{&o.HTTPAddr, &o.GRPCAddr, &o.PeerAddr, &o.PushAddr, &o.DNS.Addr, &o.DebugAddr} {
		*address = freeport.FreeAddress(t)
	}
	o.DataDir, o.Backup.Dir = t.TempDir(), t.TempDir()
	o.ClusterSecretFile = filepath.Join(t.TempDir(), "secret") // without one the peer port stays closed
	if err := os.WriteFile(o.ClusterSecretFile, []byte(strings.Repeat("s", MinSecret)), 0o600); err != nil {
		t.Fatal(err)
	}
	o.Logger, o.Fatal = hclog.NewNullLogger(), func(code int) { t.Errorf("exit %d", code) }
	return o
}

func newNode(t *testing.T, o Options) *Node {
	t.Helper()
	n, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

func mustStop(t *testing.T, n *Node) {
	t.Helper()
	if err := n.Stop(context.Background()); err != nil {
		t.Errorf("Stop: %v", err)
	}
}

// expectReleased runs another node on the same ports and data directory.
func expectReleased(t *testing.T, o Options) {
	t.Helper()
	n := newNode(t, o)
	if err := n.Start(t.Context()); err != nil {
		t.Errorf("the next node: %v", err)
	}
	mustStop(t, n)
}

func occupy(t *testing.T, network, address string) (socket io.Closer) {
	t.Helper()
	var err error
	if network == "udp" {
		socket, err = net.ListenPacket(network, address)
	} else {
		socket, err = net.Listen(network, address)
	}
	if err != nil {
		t.Fatal(err)
	}
	return socket
}

// failToStart returns the error of New or Start, after the Stop that a failed Start needs.
func failToStart(ctx context.Context, t *testing.T, o Options) error {
	t.Helper()
	n, err := New(o)
	if err == nil {
		err = n.Start(ctx)
		mustStop(t, n)
	}
	if err == nil {
		t.Fatal("the node started")
	}
	return err
}

func TestStart_PortTaken(t *testing.T) {
	for _, tc := range []struct {
		flag, network string
		address       func(Options) string
	}{
		{"--http-addr", "tcp", func(o Options) string { return o.HTTPAddr }},
		{"--grpc-addr", "tcp", func(o Options) string { return o.GRPCAddr }},
		{"--peer-addr", "tcp", func(o Options) string { return o.PeerAddr }},
		{"--push-addr", "udp", func(o Options) string { return o.PushAddr }},
		{"--dns-addr", "tcp", func(o Options) string { return o.DNS.Addr }},
		{"--dns-addr", "udp", func(o Options) string { return o.DNS.Addr }},
		{"--debug-addr", "tcp", func(o Options) string { return o.DebugAddr }},
	} {
		t.Run(tc.flag[2:]+"/"+tc.network, func(t *testing.T) {
			o := allPorts(t)
			socket := occupy(t, tc.network, tc.address(o))
			err := failToStart(t.Context(), t, o)
			if !errors.Is(err, syscall.EADDRINUSE) || !strings.Contains(err.Error(), tc.flag) || !strings.Contains(err.Error(), tc.address(o)) {
				t.Errorf("the error does not name the cause, the flag and the address: %v", err)
			}
			if err := socket.Close(); err != nil {
				t.Fatal(err)
			}
			expectReleased(t, o)
		})
	}
}

func TestStart_UnusableFile(t *testing.T) {
	for name, use := range map[string]func(o *Options, path string){
		"HTTP certificate": func(o *Options, path string) { o.HTTPS.Cert, o.HTTPS.Key = path, path },
		"gRPC certificate": func(o *Options, path string) { o.GRPCTLSCertFile, o.GRPCTLSKeyFile = path, path },
		"audit log":        func(o *Options, path string) { o.Audit.Path = path },
	} {
		t.Run(name, func(t *testing.T) {
			o, path := allPorts(t), filepath.Join(t.TempDir(), "directory")
			if err := os.Mkdir(path, 0o700); err != nil {
				t.Fatal(err)
			}
			broken := o
			use(&broken, path)
			if err := failToStart(t.Context(), t, broken); !strings.Contains(err.Error(), path) {
				t.Errorf("the error does not name the file: %v", err)
			}
			expectReleased(t, o)
		})
	}
}

func TestStart_ContextEnded(t *testing.T) {
	o := allPorts(t)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := failToStart(ctx, t, o); !errors.Is(err, context.Canceled) {
		t.Errorf("Start: %v", err)
	}
	expectReleased(t, o)
}

func TestStop_BeforeStart(t *testing.T) {
	o := allPorts(t)
	n := newNode(t, o)
	mustStop(t, n)
	if err := n.Start(t.Context()); err == nil {
		t.Error("a stopped node started")
	}
	expectReleased(t, o)
}

// onLog calls do whenever the node logs the message.
type onLog struct {
	hclog.Logger
	message string
	do      func()
}

func (l onLog) Info(message string, _ ...any) {
	if message == l.message {
		l.do()
	}
}

func TestStop_Twice(t *testing.T) {
	o, stops := allPorts(t), make(chan struct{}, 3)
	logged := o
	logged.Logger = onLog{o.Logger, "stopped", func() { stops <- struct{}{} }}
	n := newNode(t, logged)
	if err := n.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	var together sync.WaitGroup
	for range 2 {
		together.Go(func() { mustStop(t, n) })
	}
	together.Wait()
	mustStop(t, n)
	if len(stops) != 1 {
		t.Errorf("the node stopped %d times", len(stops))
	}
	expectReleased(t, o)
}

func TestStop_DuringStart(t *testing.T) {
	o := allPorts(t)
	starting, proceed := make(chan struct{}), make(chan struct{})
	held := o // Start is held between opening the HTTP port and starting Raft
	held.Logger = onLog{o.Logger, "starting", func() { close(starting); <-proceed }}
	n := newNode(t, held)
	var calls sync.WaitGroup
	calls.Go(func() {
		if err := n.Start(t.Context()); err != nil {
			t.Errorf("Start: %v", err)
		}
	})
	<-starting
	calls.Go(func() { mustStop(t, n) })

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := n.Stop(ended); !errors.Is(err, context.Canceled) {
		t.Errorf("a Stop that cannot wait for Start: %v", err)
	}
	close(proceed)
	calls.Wait()
	expectReleased(t, o)
}
