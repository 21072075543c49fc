package transport

import (
	"net"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/raftnode/member"
)

// loopback is a stream layer on TCP that can drop the connections that it accepted, as a restart does.
// Real sockets decide with which errors a call on such a connection fails.
type loopback struct {
	net.Listener
	mu       sync.Mutex
	accepted []net.Conn
}

func (l *loopback) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err == nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.accepted = append(l.accepted, c)
	}
	return c, err
}

func (l *loopback) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return net.DialTimeout("tcp", string(to), timeout)
}

func (l *loopback) drop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.accepted {
		c.Close()
	}
}

func onLoopback(t *testing.T) (*Transport, *loopback) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := &loopback{Listener: listener}
	tr := New(raft.NetworkTransportConfig{Stream: l, MaxPool: MaxPool, Timeout: time.Minute, Logger: hclog.NewNullLogger()},
		Options{Hanging: func() time.Duration { return 0 }, Local: &member.Local{}})
	t.Cleanup(func() {
		tr.Close()
		l.drop()
	})
	return tr, l
}

func TestElectionCalls_ReachAPeerThatRestartedSinceTheLastCall(t *testing.T) {
	header := raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}
	for name, call := range map[string]func(*Transport, raft.ServerAddress) error{
		"pre-vote": func(from *Transport, to raft.ServerAddress) error {
			return from.RequestPreVote("b", to, &raft.RequestPreVoteRequest{RPCHeader: header}, &raft.RequestPreVoteResponse{})
		},
		"vote": func(from *Transport, to raft.ServerAddress) error {
			return from.RequestVote("b", to, &raft.RequestVoteRequest{RPCHeader: header}, &raft.RequestVoteResponse{})
		},
		"handover": func(from *Transport, to raft.ServerAddress) error {
			return from.TimeoutNow("b", to, &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			a, _ := onLoopback(t)
			b, port := onLoopback(t)
			results := make(chan error)
			start := func() { results <- call(a, raft.ServerAddress(port.Addr().String())) }
			var held []raft.RPC // at once, so that they fill the pool
			for range MaxPool {
				go start()
				held = append(held, <-b.Consumer())
			}
			for _, rpc := range held {
				rpc.Respond(struct{}{}, nil)
				if err := <-results; err != nil {
					t.Fatal(err)
				}
			}

			port.drop()
			go start()
			select {
			case rpc := <-b.Consumer():
				rpc.Respond(struct{}{}, nil)
				if err := <-results; err != nil {
					t.Fatal(err)
				}
			case err := <-results:
				t.Fatalf("the call did not arrive: %v", err)
			}
		})
	}
}
