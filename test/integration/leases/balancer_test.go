package leases

import (
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const (
	balancedBeat = "/instance/beat?serviceName=orders&ip=127.0.0.9&port=80"
	balancedList = "/instance/list?serviceName=orders"
)

// balanced is a client that keeps its connection, behind a TCP load balancer that gives new ones to each node in turn.
type balanced struct {
	t           *testing.T
	transport   http.Transport
	connections atomic.Int32
}

func behindBalancer(t *testing.T, nodes ...*cluster.Member) *balanced {
	b := &balanced{t: t}
	b.transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		turn := int(b.connections.Add(1)) - 1
		return memnet.Current().Dial(ctx, strings.TrimPrefix(nodes[turn%len(nodes)].HTTP, "http://"))
	}
	t.Cleanup(b.transport.CloseIdleConnections)
	return b
}

func (b *balanced) send(method, target string) (status int) {
	request, err := http.NewRequestWithContext(b.t.Context(), method, "http://127.0.0.1"+cluster.Nacos+target, nil)
	if err != nil {
		b.t.Fatal(err)
	}
	response, err := b.transport.RoundTrip(request)
	if err != nil {
		b.t.Fatal(err)
	}
	defer response.Body.Close()
	_, _ = io.Copy(io.Discard, response.Body)
	return response.StatusCode
}

func TestBalancer_HeartbeatsLeaveANodeThatIsCutOff(t *testing.T) {
	for name, c := range map[string]struct{ leads, fastPath bool }{"the leader, on the fast path": {true, true}, "a follower": {}} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				nodes := cluster.Start(t, 3, func(o *server.Options) { o.HTTPFastPath = c.fastPath })
				victim := nodes.Followers()[0]
				if c.leads {
					victim = nodes.Leader()
				}
				other := nodes.Others(victim)[0]
				other.MustRegister("orders", "127.0.0.9", 80)
				provider := behindBalancer(t, victim, other)
				provider.send(http.MethodPut, balancedBeat)
				nodes.Isolate(victim, cluster.Fault{Drop: true})
				for range 24 {
					time.Sleep(5 * time.Second)
					provider.send(http.MethodPut, balancedBeat)
					if other.Healthy("orders") != 1 {
						t.Fatal("the majority has lost the instance")
					}
				}
			})
		})
	}
}

func TestBalancer_RetriesWithoutAMajorityOpenAtMostOneConnectionASecond(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.Start(t, 3, nil)
		last := nodes.Leader()
		last.MustRegister("orders", "127.0.0.9", 80)
		for _, m := range nodes.Others(last) {
			m.Stop()
		}
		provider := behindBalancer(t, last)
		consumer := behindBalancer(t, last)
		const seconds = 20
		for began := time.Now(); time.Since(began) < seconds*time.Second; time.Sleep(10 * time.Millisecond) {
			provider.send(http.MethodPut, balancedBeat)
			consumer.send(http.MethodGet, balancedList)
		}
		if n := provider.connections.Load(); n < 2 || n > seconds || consumer.connections.Load() != 1 {
			t.Errorf("%d connections for refused heartbeats, and %d for lists", n, consumer.connections.Load())
		}
	})
}
