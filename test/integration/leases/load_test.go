package leases

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// crowd is a number of clients that go on until they are told to end.
type crowd struct {
	c    *cluster.Cluster
	wg   sync.WaitGroup
	done chan struct{}
}

// join adds n clients; each calls f again and again, with the next node, its own number
// and how many calls it has made.
func (cr *crowd) join(n int, f func(m *cluster.Member, k, i int)) {
	for k := range n {
		cr.wg.Go(func() {
			for i := 0; ; i++ {
				f(cr.c.Members()[(k+i)%3], k, i)
				select {
				case <-cr.done:
					return
				case <-time.After(time.Millisecond):
				}
			}
		})
	}
}

func (cr *crowd) end() { close(cr.done); cr.wg.Wait() }

// disturb registers, deregisters and lists as fast as two clients of each can.
func (cr *crowd) disturb() {
	cr.join(2, func(m *cluster.Member, k, i int) {
		if _, err := m.Register(fmt.Sprintf("other-%d", k), "10.1.0.2", i%60000, cluster.Lasting); err == nil {
			_, _ = m.Deregister(fmt.Sprintf("other-%d", k), "10.1.0.2", i%60000)
		}
	})
	cr.join(2, func(m *cluster.Member, _, _ int) { _, _ = m.Do(http.MethodGet, "/instance/list", "serviceName=svc") })
}

// TestBeatsUnderLoad_AreAnsweredInTime: under load a beat took over ten seconds, and clients
// that had beaten in time were given up (hashicorp/consul #3852, #6016; alibaba/nacos
// #8597). It runs in real time, since work takes none in virtual time.
func TestBeatsUnderLoad_AreAnsweredInTime(t *testing.T) {
	const beaters = 12
	instances := longform.Either(180, 600)
	c := cluster.StartCalm(t, 3, nil)
	c.Fill(t, "svc", 1000, 1000+instances, cluster.Timeouts(2000, 30_000, 60_000))
	cr := crowd{c: c, done: make(chan struct{})}
	cr.disturb()
	var mu sync.Mutex
	var took []time.Duration
	cr.join(beaters, func(m *cluster.Member, k, i int) {
		start := time.Now()
		a, err := m.Beat("svc", "10.1.0.1", 1000+(i*beaters+k)%instances)
		if err != nil || !strings.Contains(a.Body, `"code":10200`) {
			t.Errorf("beat: %v %d %s", err, a.Status, a.Body)
		}
		mu.Lock()
		defer mu.Unlock()
		took = append(took, time.Since(start))
	})
	enough := func() bool { // each instance several times
		mu.Lock()
		defer mu.Unlock()
		return len(took) >= 5*instances
	}
	for end := time.Now().Add(wait.Patience); !enough() && time.Now().Before(end) && !t.Failed(); <-time.After(100 * time.Millisecond) {
		if n := c.Leader().Healthy("svc"); n != instances {
			t.Errorf("%d healthy of %d that beat", n, instances)
		}
	}
	cr.end()
	slices.Sort(took)
	p99 := took[len(took)*99/100]
	t.Logf("%d beats, 99th of 100 %s", len(took), p99)
	if len(took) < instances {
		t.Errorf("only %d beats were answered", len(took))
	}
	if p99 > 5*time.Second { // below one on an idle machine
		t.Errorf("beats took %s (99th of 100)", p99)
	}
}

// TestBigSnapshots_HoldUpNeitherBeatsNorWrites: a snapshot copied everything under the lock;
// memory doubled and beats stood still for seconds (rqlite/rqlite #273, #1297, #1016).
// It runs in real time, since the wait for a lock takes none in virtual time.
func TestBigSnapshots_HoldUpNeitherBeatsNorWrites(t *testing.T) {
	const beaters = 8
	instances := longform.Either(400, 1200)
	c := cluster.StartCalm(t, 3, func(o *server.Options) {
		o.SnapshotEntries, o.SnapshotInterval, o.TrailingLogs = 1, 100*time.Millisecond, 100
	})
	lives := cluster.Timeouts(3000, 90_000, 180_000)
	padded := strings.Replace(lives, "metadata=%7B", "metadata=%7B%22k%22%3A%22"+strings.Repeat("v", 1000)+"%22%2C", 1)
	c.Fill(t, "svc", 0, instances, padded)
	first := c.Leader().Node.Raft().Status().SnapshotIndex
	cr := crowd{c: c, done: make(chan struct{})}
	cr.join(2, func(m *cluster.Member, k, i int) {
		_, _ = m.Register(fmt.Sprintf("other-%d", k), "10.1.0.2", i%60000, cluster.Lasting)
	})
	var mu sync.Mutex
	var took []time.Duration
	cr.join(beaters, func(m *cluster.Member, k, i int) {
		start := time.Now()
		a, err := m.Beat("svc", "10.1.0.1", (i*beaters+k)%instances)
		mu.Lock()
		defer mu.Unlock()
		if took = append(took, time.Since(start)); err != nil || !strings.Contains(a.Body, `"code":10200`) && a.Status != http.StatusServiceUnavailable {
			t.Errorf("beat: %v %+v", err, a)
		}
	})
	var snapshots []uint64
	start := time.Now()
	enough := func() bool {
		return time.Since(start) > longform.Either(3*time.Second, 8*time.Second) && len(snapshots) > 2 || time.Since(start) > time.Minute
	}
	for ; !enough() && !t.Failed(); <-time.After(500 * time.Millisecond) {
		for _, m := range c.Members() {
			if n := m.Healthy("svc"); n != instances {
				t.Errorf("%s shows %d healthy of %d that beat", m.ID, n, instances)
			}
		}
		snapshots = slices.Compact(append(snapshots, c.Leader().Node.Raft().Status().SnapshotIndex))
	}
	cr.end()
	slices.Sort(took)
	t.Logf("%d beats, 99th of 100 %s, the longest %s; %d snapshots", len(took), took[len(took)*99/100], took[len(took)-1], len(snapshots))
	if len(snapshots) < 3 || snapshots[len(snapshots)-1] <= first {
		t.Errorf("snapshots were taken at %v, the first at %d", snapshots, first)
	}
}
