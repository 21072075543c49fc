package raftnode

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// heartbeatsOnly is a connection that fails at each Raft append other than a heartbeat, while on is set.
type heartbeatsOnly struct {
	net.Conn
	on *atomic.Bool
}

func (c heartbeatsOnly) Write(b []byte) (int, error) {
	const field = "LeaderCommitIndex" // followed by its value in MessagePack, which is 0 in a heartbeat
	if _, value, found := bytes.Cut(b, []byte(field)); found && c.on.Load() && value[0] != 0 {
		c.Close()
		return 0, errors.New("append dropped")
	}
	return c.Conn.Write(b)
}

// A leader that sleeps between failed appends still sends heartbeats, and on an idle cluster the
// follower lacks no entry.
func TestReady_WaitsForReplicationOnAnIdleCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var dropAppends atomic.Bool
		c := startCluster(t, 3, func(i int, o *Options) {
			dial := o.Dial
			o.Dial = func(ctx context.Context, to string) (net.Conn, error) {
				conn, err := dial(ctx, to)
				if err != nil {
					return nil, err
				}
				return heartbeatsOnly{conn, &dropAppends}, nil
			}
		})
		f := c.follower()
		c.stop(f)
		dropAppends.Store(true)
		n := c.start(f)
		eventually(t, 15*time.Second, "heartbeats", func() error {
			if id, _, _ := n.Leader(); id == "" {
				return errors.New("no leader")
			}
			return nil
		})
		stays(t, 500*time.Millisecond, "with heartbeats alone", func() error {
			if n.Ready() == nil {
				return errors.New("the node is ready")
			}
			return nil
		})
		dropAppends.Store(false)
		c.waitReady()
	})
}
