// Package smoke has the one test of whole nodes in the quick run of scripts/test.sh. Further tests belong into
// test/integration.
package smoke

import (
	"slices"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	service = "orders"
	beating = "127.0.0.2"
	silent  = "127.0.0.3"
	late    = "127.0.0.4"
)

// The nodes have their default timeouts and real files. Time is virtual and the network is in memory.
func TestThreeNodes_RegisterPushExpireFailOverAndRestart(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader := c.Agreed()
		writer, reader := c.Followers()[0], c.Followers()[1]
		consumer := grpcclient.Dial(t, reader.Node.GRPC().Addr().String())
		consumer.Subscribe(service, "")

		t.Log("one follower takes registrations, and the other pushes them")
		writer.MustRegister(service, beating, 80)
		stopBeats := c.BeatAll(service, beating, 80)
		defer stopBeats()
		registered := time.Now()
		writer.MustRegister(service, silent, 80, cluster.Short)
		consumer.Told(service, beating, silent)
		wantEverywhere(t, c, beating, silent)

		t.Log("the instance without heartbeats expires")
		consumer.Told(service, beating)
		if after := time.Since(registered); after < 4*time.Second {
			t.Errorf("the consumer lost the instance after %v, before its timeout", after)
		}
		c.Until("the silent instance is removed", func() bool { return len(listed(t, writer)) == 1 })
		wantEverywhere(t, c, beating)

		t.Log("the leader dies, and the other two go on")
		leader.Kill()
		c.AwaitOther(leader)
		writer.MustRegister(service, late, 80, cluster.Lasting)
		consumer.Told(service, beating, late)
		wantEverywhere(t, c, beating, late)

		t.Log("those die too, and all three start from their files")
		stopBeats()
		writer.Kill()
		reader.Kill()
		for _, m := range c.Members() {
			m.Start()
		}
		c.WaitReady()
		wantEverywhere(t, c, beating, late)
	})
}

// wantEverywhere compares the list of each running node with the sorted IPs.
func wantEverywhere(t *testing.T, c *cluster.Cluster, want ...string) {
	t.Helper()
	c.Sync()
	for _, m := range c.Running() {
		if got := listed(t, m); !slices.Equal(got, want) {
			t.Fatalf("%s lists %v, want %v", m.ID, got, want)
		}
	}
}

func listed(t *testing.T, m *cluster.Member) []string {
	t.Helper()
	hosts, err := m.List(service)
	if err != nil {
		t.Fatal(err)
	}
	var ips []string
	for _, host := range hosts {
		ips = append(ips, host.IP)
	}
	slices.Sort(ips)
	return ips
}
