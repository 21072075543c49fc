package grpc

import (
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/raftnode"
	"github.com/rollcall-io/rollcall/server"
)

// failingLog refuses appends while its node is the one that failed names.
type failingLog struct {
	raft.LogStore
	node   string
	failed *atomic.Value
}

func (l failingLog) StoreLogs(entries []*raft.Log) error {
	if l.failed.Load() == l.node {
		return syscall.EIO
	}
	return l.LogStore.StoreLogs(entries)
}

// The node forwards the registration, but never sees it committed. It must not go on renewing that session.
func TestFailingDisk_AnInstanceThatItsNodeNeverSawLeavesWithItsProvider(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var failed atomic.Value
		c := cluster.Start(t, 3, func(o *server.Options) {
			node := o.NodeID
			o.AdjustRaft = func(r *raftnode.Options) {
				r.Disk = func(log raft.LogStore) raft.LogStore { return failingLog{log, node, &failed} }
			}
		})
		leader, follower := c.Leader(), c.Followers()[0]
		// A node that knows of no session renews none.
		other := sdkmodel.StartDiscovery(sdkmodel.Options{SDK: sdkmodel.Java, Source: clientHost(2), Nodes: []string{leader.Node.GRPC().Addr().String()}})
		defer other.Close()
		if err := other.Register("stock", sdkmodel.Instance{IP: "127.0.2.2", Port: 8080, Weight: 1}); err != nil {
			t.Fatal(err)
		}
		provider := sdkmodel.StartDiscovery(sdkmodel.Options{SDK: sdkmodel.Java, Source: clientHost(1), Nodes: []string{follower.Node.GRPC().Addr().String()}})
		time.Sleep(time.Second)
		failed.Store(follower.ID)
		defer failed.Store("")
		_ = provider.Register("orders", sdkmodel.Instance{IP: "127.0.2.1", Port: 8080, Weight: 1}) // its outcome is unknown to that node
		if leader.Healthy("orders") != 1 {
			t.Fatal("the registration was not committed")
		}

		time.Sleep(15 * time.Second) // the node sends the provider away, and keeps its session for a reconnect
		provider.Close()
		time.Sleep(server.DefaultOptions().SessionTTL + 5*time.Second)
		if leader.Healthy("orders") != 0 {
			t.Error("the instance has outlived its provider by more than the session TTL")
		}
	})
}
