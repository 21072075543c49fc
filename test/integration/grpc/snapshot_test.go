package grpc

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestSubscriber_HearsOfAChangeThatArrivesInASnapshot(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 3, func(o *server.Options) {
			o.SnapshotEntries, o.SnapshotInterval, o.TrailingLogs = 10, 100*time.Millisecond, 16
		})
		leader, behind := c.Leader(), follower(c)
		dial(t, leader).Register("orders", "10.0.0.1")
		everywhere(c, "orders", "10.0.0.1")
		consumer := dial(t, behind)
		consumer.Subscribe("orders", "")
		time.Sleep(12 * time.Second) // a new subscription is sent its list again, which would hide a lost change

		c.Isolate(behind, cluster.Fault{Drop: true})
		for port := range 50 {
			leader.MustRegister("other", "10.0.1.1", 1+port)
			if port == 10 { // after the appends that the leader will repeat
				time.Sleep(3 * time.Second)
				dial(t, leader).Register("orders", "10.0.0.2")
			}
		}
		time.Sleep(500 * time.Millisecond)
		c.Heal()
		consumer.Told("orders", "10.0.0.1", "10.0.0.2")
		if !strings.Contains(behind.Metrics(t), "restore_seconds_count 1") {
			t.Error("the node caught up without a snapshot")
		}
	})
}
