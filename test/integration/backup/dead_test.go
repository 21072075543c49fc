package backup_test

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode"
)

func TestRestores_AndElectionsKeepNoDeadInstance(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := &rig{t: t, Cluster: cluster.Start(t, 3, nil)}
		m, lost := r.Leader(), r.Followers()[0]
		living, kept := connect(t, m), connect(t, m)
		living.Register("orders", "127.0.1.1")
		kept.Register("orders", "127.0.1.2")
		connect(t, lost).Register("orders", "127.0.1.3")
		m.MustRegister("orders", "127.0.1.4", 80) // it sends no heartbeat
		file := r.save(m)
		m.Node.GRPC().Kick(kept.OK("ServerCheckRequest", grpcclient.Object{})["connectionId"].(string))
		lost.Kill()

		died := time.Now()
		listedAfter := func(d time.Duration) []string {
			for time.Since(died) < d {
				r.expect(200, m, "POST", "/backup/restore", file)
				raftnode.Campaign(t.Context(), r.Followers()[0].Node.Raft())
				time.Sleep(4 * time.Second)
				living.OK("HealthCheckRequest", grpcclient.Object{})
			}
			return grpcclient.IPs(connect(t, m).Subscribe("orders", ""))
		}
		if got := listedAfter(22 * time.Second); len(got) != 4 {
			t.Errorf("only %v are listed after %v", got, time.Since(died))
		}
		if got := listedAfter(36 * time.Second); !slices.Equal(got, []string{"127.0.1.1"}) {
			t.Errorf("%v are listed after %v", got, time.Since(died))
		}
	})
}
