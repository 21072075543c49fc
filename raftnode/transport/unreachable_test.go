package transport

import (
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

// pipeEnd is a stream layer in memory with one peer, so that a test can run on a simulated clock.
type pipeEnd struct {
	name     string
	peer     *pipeEnd
	down     *atomic.Bool
	accepted chan net.Conn
	closed   chan struct{}
	once     sync.Once

	mu     sync.Mutex
	dialed []net.Conn
}

func (p *pipeEnd) Addr() net.Addr { return mux.Addr(p.name) }

func (p *pipeEnd) Accept() (net.Conn, error) {
	select {
	case c := <-p.accepted:
		return c, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pipeEnd) Dial(raft.ServerAddress, time.Duration) (net.Conn, error) {
	if p.down.Load() {
		return nil, errors.New("connection refused")
	}
	near, far := net.Pipe()
	p.mu.Lock()
	p.dialed = append(p.dialed, near)
	p.mu.Unlock()
	p.peer.accepted <- far
	return near, nil
}

func (p *pipeEnd) cut() {
	p.down.Store(true)
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.dialed {
		c.Close()
	}
}

func (p *pipeEnd) Close() error {
	p.once.Do(func() { close(p.closed) })
	p.cut()
	return nil
}

// pipeNode is a Raft on a pipeEnd.
type pipeNode struct {
	*pipeEnd
	largest   atomic.Int64
	raft      *raft.Raft
	local     *member.Local
	transport *Transport
	full      atomic.Bool  // its disk
	hanging   atomic.Int64 // for how long its disk has hung
	snapshot  atomic.Uint64
}

// startPair starts a leader and a follower without a vote.
func startPair(t *testing.T, electionTimeout time.Duration) (leader, follower *pipeNode) {
	down := new(atomic.Bool)
	node := func(name string) *pipeNode {
		end := &pipeEnd{name: name, down: down, accepted: make(chan net.Conn, 16), closed: make(chan struct{})}
		return &pipeNode{pipeEnd: end, local: &member.Local{Node: name, Incarnation: "1"}}
	}
	leader, follower = node("a"), node("b")
	leader.peer, follower.peer = follower.pipeEnd, leader.pipeEnd
	members := raft.Configuration{Servers: []raft.Server{
		{ID: leader.local.ID(), Address: "a"}, {ID: follower.local.ID(), Address: "b", Suffrage: raft.Nonvoter},
	}}
	for _, n := range []*pipeNode{leader, follower} {
		c := raft.DefaultConfig()
		c.LocalID, c.Logger = n.local.ID(), hclog.NewNullLogger()
		c.HeartbeatTimeout, c.ElectionTimeout, c.LeaderLeaseTimeout = electionTimeout, electionTimeout, electionTimeout
		n.transport = New(raft.NetworkTransportConfig{Stream: n.pipeEnd, MaxPool: MaxPool, Timeout: Timeout, Logger: c.Logger},
			Options{Hanging: func() time.Duration { return time.Duration(n.hanging.Load()) }, Local: n.local, SnapshotIndex: n.snapshot.Load})
		log, snapshots := fillableLog{raft.NewInmemStore(), &n.full, &n.largest}, raft.NewInmemSnapshotStore()
		err := raft.BootstrapCluster(c, log, log, snapshots, n.transport, members)
		if err == nil {
			n.raft, err = raft.NewRaft(c, &raft.MockFSM{}, log, log, snapshots, n.transport)
		}
		if err != nil {
			t.Fatal(err)
		}
		n.local.Run(n.raft)
		t.Cleanup(func() {
			n.cut()
			if err := errors.Join(n.transport.Shutdown(n.raft), n.transport.Close()); err != nil {
				t.Error(err)
			}
		})
	}
	time.Sleep(3 * electionTimeout)
	return leader, follower
}

// missEntry keeps the follower away for a time, during which the leader commits an entry.
func missEntry(t *testing.T, leader *pipeNode, downtime time.Duration) {
	leader.cut()
	if err := leader.raft.Apply([]byte("missed"), 0).Error(); err != nil {
		t.Fatal(err)
	}
	time.Sleep(downtime)
	leader.down.Store(false)
}

func TestReplication_ResumesWithinASecondAfterAnyDowntime(t *testing.T) {
	for _, downtime := range []time.Duration{time.Second, 23 * time.Second, 12*time.Minute + 3*time.Second, time.Hour} {
		memnet.Test(t, func(t *testing.T) {
			leader, follower := startPair(t, 700*time.Millisecond)
			missEntry(t, leader, downtime)
			time.Sleep(time.Second)
			if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
				t.Errorf("1 s after a downtime of %v the follower has applied %d of %d entries", downtime, got, want)
			}
		})
	}
}

func TestReplication_ResumesBeforeTheNextHeartbeatWhenThePeerAnnouncesItself(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		leader, follower := startPair(t, time.Minute)
		leader.cut()
		for range 50 { // announcements over a link that works in one direction must not feed Raft's back-off
			time.Sleep(time.Second)
			leader.transport.Returned(follower.local.ID())
		}
		missEntry(t, leader, time.Minute)
		leader.transport.Returned(follower.local.ID())
		time.Sleep(200 * time.Millisecond)
		if got, want := follower.raft.AppliedIndex(), leader.raft.LastIndex(); got != want {
			t.Errorf("the follower has applied %d of %d entries", got, want)
		}
	})
}
