package grpc

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// distantCluster has three nodes. A commit takes some milliseconds, so calls meet.
func distantCluster(t *testing.T) *cluster.Cluster {
	c := cluster.Start(t, 3, longTTL)
	delayLinks(c)
	return c
}

func delayLinks(c *cluster.Cluster) {
	for _, m := range c.Members() {
		for _, other := range c.Members() {
			if other != m {
				c.Link(m, other, cluster.Fault{Delay: 5 * time.Millisecond})
			}
		}
	}
}

func hasBatches(t *testing.T, m *cluster.Member) bool {
	for line := range strings.Lines(m.Metrics(t)) {
		if strings.Contains(line, `"publish_batch"`) && !strings.HasSuffix(line, " 0\n") {
			return true
		}
	}
	return false
}

// Each thread registers in one new service after the other, and deregisters from every second.
func TestThreads_OfOneConnectionLoseNothingThroughLeaderKills(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := distantCluster(t)
		in := simclient.Instance{IP: "10.0.0.1", Port: 1}
		var acknowledged sync.Map // the ips of each service, if its last call succeeded
		for kill := range 3 {
			leader, via := c.Agreed(), c.Followers()[0]
			client := connect(t, address(via), nil)
			var threads sync.WaitGroup
			var calls, most atomic.Int64
			most.Store(1000)
			for thread := range 24 {
				threads.Go(func() {
					for i := 0; calls.Add(1) < most.Load(); i++ {
						service := fmt.Sprint("s", kill, "-", thread, "-", i)
						err := client.Register(t.Context(), service, in)
						if keeps := (thread+i)%2 == 0; keeps && err == nil {
							acknowledged.Store(service, []string{in.IP})
						} else if !keeps && client.Deregister(t.Context(), service, in) == nil {
							acknowledged.Store(service, []string{})
						}
					}
				})
			}
			c.Until("some calls", func() bool { return calls.Load() > 48 })
			// A stop alone would finish what is in flight. Here the last command is lost, or its response.
			if kill%2 == 0 {
				c.Link(via, leader, cluster.Fault{Drop: true})
			} else {
				c.Link(leader, via, cluster.Fault{Drop: true})
			}
			time.Sleep(100 * time.Millisecond)
			c.Isolate(leader, cluster.Fault{Drop: true})
			most.Store(calls.Load() + 48)
			leader.Stop()
			threads.Wait()
			delayLinks(c)
			leader.Start()
			c.WaitReady()
			c.Sync()
			if !hasBatches(t, via) {
				t.Error("no call shared a command")
			}
			checked := 0
			for service, want := range acknowledged.Range {
				for _, m := range c.Members() {
					if got := shown(m, service.(string)); !slices.Equal(got, want.([]string)) {
						t.Errorf("%s lists %v in %s, want %v", m.ID, got, service, want)
					}
				}
				checked++
			}
			if checked < 72 {
				t.Fatalf("only %d calls succeeded", checked)
			}
			acknowledged.Clear() // their connection is on the node that may be killed next
		}
	})
}

func TestThreads_OfOneConnectionEachGetTheirOwnAnswer(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := distantCluster(t)
		leader := c.Agreed()
		if a, err := leader.Call(http.MethodPut, "/api/v1/quota?namespace=public", `{"instances":100}`, "Content-Type: application/json"); err != nil || a.Status != http.StatusOK {
			t.Fatalf("set the quota: %+v, %v", a, err)
		}
		one, many := []simclient.Instance{{IP: "127.0.0.1", Port: 1}}, make([]simclient.Instance, 101)
		for i := range many {
			many[i] = simclient.Instance{IP: "127.0.0.2", Port: 1 + i}
		}
		leader.MustRegister("persistent", "127.0.0.1", 1, "ephemeral=false")
		for _, via := range []*cluster.Member{leader, c.Followers()[0]} {
			client := connect(t, address(via), nil)
			var threads sync.WaitGroup
			send := func(service, refusal string, set []simclient.Instance) {
				threads.Go(func() {
					err := client.Publish(t.Context(), service, set...)
					if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
						t.Errorf("%s: %v, want %q", service, err, refusal)
					}
					if listed := len(shown(via, service)) > 0; service != "persistent" && listed != (err == nil) {
						t.Errorf("%s: %v, and listed: %v", service, err, listed)
					}
				})
				time.Sleep(100 * time.Microsecond)
			}
			// The leader refuses some and Apply another; then the leader refuses all.
			for i := range 4 {
				send(fmt.Sprint(via.ID, "-small", i), "", one)
				send(fmt.Sprint(via.ID, "-large", i), "quota exceeded", many)
			}
			send("persistent", "persistent", one)
			threads.Wait()
			send(via.ID+"-lone", "", one)
			send(via.ID+"-large0", "adds 101", many)
			send(via.ID+"-large1", "adds 100", many[1:])
			threads.Wait()
			if a, err := via.Call(http.MethodGet, "/api/v1/audit", ""); err != nil || a.Status != http.StatusOK || strings.Contains(strings.ToLower(a.Body), "batch") {
				t.Errorf("the audit log: %+v, %v", a, err)
			}
		}
		if !hasBatches(t, leader) {
			t.Error("no call shared a command")
		}
	})
}
