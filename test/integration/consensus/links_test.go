package consensus

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
)

// patient are timeouts of 4 s to unhealthy and 6 s to gone: a node that is cut off answers
// beats for three seconds, which an instance must be able to lose.
var patient = cluster.Timeouts(500, 4000, 6000)

func TestCluster_RegistrationThroughAFollowerIsListedThereAtOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		f := c.Followers()[0]
		for i := range 50 {
			f.MustRegister("svc", "10.0.0.1", 1000+i, cluster.Lasting)
			if hosts, err := f.List("svc"); err != nil || len(hosts) != i+1 {
				t.Fatalf("after %d registrations the node that said ok lists %d: %v", i+1, len(hosts), err)
			}
		}
		for _, m := range c.Members() {
			c.Until("50 instances on "+m.ID, func() bool { hosts, _ := m.List("svc"); return len(hosts) == 50 })
		}
	})
}

func TestCluster_LeaderCutOffRefusesWritesAndEvictsNobody(t *testing.T) {
	for name, fault := range map[string]cluster.Fault{"mute": {Drop: true}, "cut": {Reset: true}} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c := cluster.Start(t, 3, nil)
				old := c.Leader()
				for i := range 20 {
					old.MustRegister("svc", "10.0.0.1", 1000+i, patient)
				}
				var stops []func()
				for i := range 20 {
					stops = append(stops, c.BeatAll("svc", "10.0.0.1", 1000+i))
				}
				c.Sync()
				refuses := func(when string) {
					if a, err := old.Register("lost", "10.0.0.9", 9); err != nil || a.Status != http.StatusServiceUnavailable {
						t.Errorf("the leader that was cut off responded %s with %d %q %v", when, a.Status, a.Body, err)
					}
				}
				c.Isolate(old, fault)
				refuses("at once") // it still takes itself for the leader, and appends the entry
				c.AwaitOther(old)
				refuses("after the election")
				c.Heal()
				c.WaitReady()
				wait.Throughout(t, 5*time.Second, "all that beat healthy everywhere, past their timeouts", func() bool {
					time.Sleep(40 * time.Millisecond) // four looks between two heartbeats
					for _, m := range c.Running() {
						if n := m.Healthy("svc"); n != 20 {
							t.Errorf("%s shows %d healthy of 20 that beat", m.ID, n)
							return false
						}
					}
					return true
				})
				for _, stop := range stops {
					stop()
				}
				for _, m := range c.Running() {
					if hosts, _ := m.List("lost"); len(hosts) != 0 {
						t.Errorf("%s lists a registration that was refused", m.ID)
					}
				}
			})
		})
	}
}

func TestCluster_OneWayLossOfAnyLinkKeepsAcknowledgedWrites(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		row := figures.Track(t, "one-way loss of each link")
		c := cluster.Start(t, 3, nil)
		var acked atomic.Int64
		for i, from := range c.Members() {
			for j, to := range c.Members() {
				if from == to {
					continue
				}
				c.Link(from, to, cluster.Fault{Drop: true})
				var writers sync.WaitGroup
				for k, m := range c.Members() {
					writers.Go(func() {
						a, err := m.Register("svc", fmt.Sprintf("10.%d.%d.1", i, j), 1000+k, cluster.Lasting)
						if err == nil && a.Status == http.StatusOK {
							acked.Add(1)
						}
					})
				}
				writers.Wait()
				c.Heal()
				row.Rounds++
			}
		}
		want := int(acked.Load())
		if want == 0 {
			t.Fatal("not one write was acknowledged")
		}
		row.Wrote(len(c.Members())*row.Rounds, want, 0)
		c.WaitReady()
		for _, m := range c.Members() {
			c.Until(fmt.Sprintf("%d acknowledged writes on %s", want, m.ID), func() bool { hosts, _ := m.List("svc"); return len(hosts) >= want })
		}
	})
}

func TestCluster_SlowAndChoppedLinksOnlyCostTime(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		f := c.Followers()
		c.Isolate(f[0], cluster.Fault{Delay: 5 * time.Millisecond, Jitter: 5 * time.Millisecond})
		c.Isolate(f[1], cluster.Fault{OneByOne: true})
		for i := range 20 {
			f[i%2].MustRegister("svc", "10.0.0.1", 1000+i, cluster.Lasting)
		}
		for _, m := range c.Members() {
			c.Until("20 instances on "+m.ID, func() bool { hosts, _ := m.List("svc"); return len(hosts) == 20 })
		}
	})
}
