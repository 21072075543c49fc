package transport

import (
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// silentLayer dials into connections that take everything and answer nothing.
type silentLayer struct {
	net.Listener
	mu    sync.Mutex
	conns []net.Conn
}

func (l *silentLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	go io.Copy(io.Discard, far)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, near, far)
	return &patient{Conn: near}, nil
}

// TestTimeout_OfACallThatIsNeverAnswered: a call over a connection that had broken without
// a word was waited for for 10 s, by votes too.
func TestTimeout_OfACallThatIsNeverAnswered(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	layer := &silentLayer{Listener: l}
	tr := New(raft.NetworkTransportConfig{
		Stream: layer, MaxPool: 1, Timeout: Timeout, Logger: hclog.NewNullLogger(),
	}, Options{Hanging: func() time.Duration { return 0 }})
	defer tr.Close()
	for name, call := range map[string]func() error{
		"vote": func() error {
			return tr.RequestVote("b/1", "b:1", &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{})
		},
		"append": func() error {
			return tr.AppendEntries("b/1", "b:1", heartbeat(), &raft.AppendEntriesResponse{})
		},
	} {
		began := time.Now()
		if err := call(); err == nil || time.Since(began) > 2*Timeout {
			t.Errorf("%s: %v after %v", name, err, time.Since(began))
		}
	}
	// A snapshot has more time than any other call.
	sent := make(chan error, 1)
	go func() {
		sent <- tr.InstallSnapshot("b/1", "b:1", &raft.InstallSnapshotRequest{Size: 4}, &raft.InstallSnapshotResponse{}, strings.NewReader("data"))
	}()
	select {
	case err := <-sent:
		sent <- err
		t.Errorf("a snapshot was given up as soon as a call: %v", err)
	case <-time.After(Timeout + Timeout/4):
	}
	layer.mu.Lock()
	for _, c := range layer.conns {
		c.Close()
	}
	layer.mu.Unlock()
	<-sent
}

// slowConn takes so many bytes a second, and answers when it has all.
type slowConn struct {
	net.Conn
	taken    int
	deadline time.Time
}

func (c *slowConn) Write(b []byte) (int, error) {
	c.taken += len(b)
	return len(b), nil
}

func (c *slowConn) SetDeadline(t time.Time) error { c.deadline = t; return nil }

// A large append over a slow link is no silence.
func TestTimeout_LargeAppendsHaveTheTimeThatTheyNeed(t *testing.T) {
	inner := &slowConn{}
	p, began := &patient{Conn: inner}, time.Now()
	if _, err := p.Write(make([]byte, 8<<20)); err != nil || inner.taken != 8<<20 {
		t.Fatalf("sent %d, %v", inner.taken, err)
	}
	if left := inner.deadline.Sub(began); left < 9*time.Second || left > 11*time.Second+time.Since(began) {
		t.Errorf("the answer to 8 MiB is waited for for %v", left)
	}
}
