package transport

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// silentLayer dials into connections that take everything and answer nothing.
type silentLayer struct{ net.Listener }

func (silentLayer) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	near, far := net.Pipe()
	go io.Copy(io.Discard, far)
	return &patient{Conn: near}, nil
}

// TestTimeout_OfACallThatIsNeverAnswered: a call over a connection that had broken without
// a word was waited for for 10 s, by votes too.
func TestTimeout_OfACallThatIsNeverAnswered(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		l, err := network.Listen(network.FreeAddress())
		if err != nil {
			t.Fatal(err)
		}
		tr := New(raft.NetworkTransportConfig{
			Stream: silentLayer{l}, MaxPool: 1, Timeout: Timeout, Logger: hclog.NewNullLogger(),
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
			if err := call(); err == nil || time.Since(began) != Timeout {
				t.Errorf("%s: %v after %v", name, err, time.Since(began))
			}
		}
		// A snapshot has more time than any other call.
		began := time.Now()
		err = tr.InstallSnapshot("b/1", "b:1", &raft.InstallSnapshotRequest{Size: 4}, &raft.InstallSnapshotResponse{}, strings.NewReader("data"))
		if took := time.Since(began); err == nil || took != SnapshotTimeout || took <= Timeout {
			t.Errorf("snapshot: %v after %v", err, took)
		}
	})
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
	memnet.Test(t, func(t *testing.T) {
		inner := &slowConn{}
		p, began := &patient{Conn: inner}, time.Now()
		if _, err := p.Write(make([]byte, 8<<20)); err != nil || inner.taken != 8<<20 {
			t.Fatalf("sent %d, %v", inner.taken, err)
		}
		if left := inner.deadline.Sub(began); left != Timeout+8*time.Second {
			t.Errorf("the answer to 8 MiB is waited for for %v", left)
		}
	})
}
