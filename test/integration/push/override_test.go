package push

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// What an operator set went back to the client's copy with the next beat or registration
// (alibaba/nacos #6042, #3976). An override reaches every kind of consumer and stays until its limit.
func TestOverride_ReachesEveryConsumerAndEndsByTime(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, nil)
		m := c.Leader()
		const hour = 3_600_000
		lasting := cluster.Timeouts(5000, hour, hour)
		m.MustRegister("svc", "10.1.0.1", 1, lasting)
		m.MustRegister("svc", "10.1.0.2", 2, lasting)
		udp, stream := newSubscriber(t), grpcclient.Dial(t, m.Node.GRPC().Addr().String())
		udp.subscribe(m, "serviceName=svc")
		stream.Subscribe("svc", "")

		key := registry.InstanceKey{Service: registry.NewServiceKey("", "", "svc"), Cluster: "DEFAULT", IP: "10.1.0.1", Port: 1}
		drainUntil := func(until int64) {
			c.Until("the override", func() bool {
				o := registry.Override{Key: key, Enabled: new(bool), Until: until}
				_, err := m.Node.Raft().Propose(t.Context(), command.OverrideSet{Override: o})
				return err == nil
			})
		}
		listed := func(want bool) {
			t.Helper()
			for _, version := range []string{"v1", "v2", "v3/client"} {
				a, err := m.Call("GET", "/nacos/"+version+"/ns/instance/list?serviceName=svc", "")
				if err != nil || !strings.Contains(a.Body, "10.1.0.2") || strings.Contains(a.Body, key.IP) != want {
					t.Errorf("%s: %v %s, want %s listed: %t", version, err, a.Body, key.IP, want)
				}
			}
		}
		listed(true) // fills the caches

		drainUntil(0)
		udp.until("the drain", func(l pushedList) bool { return slices.Equal(l.ports(), []int{2}) })
		stream.Told("svc", "10.1.0.2")
		m.MustRegister("svc", "10.1.0.1", 1, lasting, "weight=3")
		listed(false)

		drainUntil(time.Now().UnixMilli())
		udp.until("the end of the drain", func(l pushedList) bool { return len(l.Hosts) == 2 })
		stream.Told("svc", "10.1.0.1", "10.1.0.2")
		listed(true)
	})
}
