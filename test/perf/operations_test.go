package perf

import (
	"flag"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

var (
	previous = flag.String("previous", "", "another binary with which the benchmarks Beside and LeaderKill compare")
	kills    = flag.Int("kills", 20, "leader kills in BenchmarkLeaderKill, at least 1")
)

// A busy cluster has this many writers, which pause between their writes.
const (
	writers    = 16
	writePause = 20 * time.Millisecond
)

// eachBinary measures the previous binary, if there is one, and then this build.
func eachBinary(b *testing.B, measure func(b *testing.B, path string)) {
	if *previous != "" {
		b.Run("previous", func(b *testing.B) { measure(b, *previous) })
	}
	b.Run("current", func(b *testing.B) { measure(b, binary(b)) })
}

// written counts the instances of all writes that are timed. Each has a new one, since a repeated
// registration need not reach the log.
var written atomic.Int64

// BenchmarkLeaderKill reports how long a kill of the leader holds up registrations and deregistrations on the
// followers, and how many of them fail. Only the previous binary may fail any.
func BenchmarkLeaderKill(b *testing.B) {
	if *kills < 1 {
		b.Fatalf("-kills %d: must be at least 1", *kills)
	}
	eachBinary(b, func(b *testing.B, path string) {
		c := nodes.Start(b, path, 3)
		var holds turns.Series
		calls, failed := 0, 0
		for range *kills {
			var longest time.Duration
			for _, w := range killLeader(b, c) {
				longest, calls, failed = max(longest, w.longest), calls+w.calls, failed+w.failed
			}
			holds.Add(millis(longest))
		}
		figure(b.Name(), "%s ms in %d kills; %d of %d calls failed", holds.Text(0), *kills, failed, calls)
		if failed > 0 && path != *previous {
			b.Errorf("%d calls failed", failed)
		}
		b.ReportMetric(0, "ns/op")
	})
}

// toggler registers and deregisters one instance in turn.
type toggler struct {
	in            nodes.Instance
	registered    bool
	calls, failed int
	longest       time.Duration
}

// toggle repeats a failed call, so that the time includes the whole outage.
func (w *toggler) toggle(via *nodes.Node) {
	method, began := http.MethodPost, time.Now()
	if w.registered {
		method = http.MethodDelete
	}
	for ; time.Since(began) < patience; time.Sleep(writePause) {
		w.calls++
		if a, err := via.Do(method, "/instance", w.in.Registration()); err == nil && a.OK() {
			w.registered = !w.registered
			break
		}
		w.failed++
	}
	w.longest = max(w.longest, time.Since(began))
}

// killLeader kills and restarts the leader among writers, and compares all lists with their last acknowledged calls.
func killLeader(b *testing.B, c *nodes.Cluster) []toggler {
	leader, followers, all := c.Leader(), c.Followers(), make([]toggler, writers)
	var over atomic.Bool
	var group sync.WaitGroup
	for i := range all {
		all[i].in = nodes.Instance{Service: "toggled", IP: "127.0.0.1", Port: 1 + int(written.Add(1))%60_000}.Lasting()
		group.Go(func() {
			for ; !over.Load(); time.Sleep(writePause) {
				all[i].toggle(followers[i%len(followers)])
			}
		})
	}
	time.Sleep(2 * time.Second)
	leader.Kill()
	time.Sleep(100 * time.Millisecond)
	over.Store(true)
	group.Wait()
	leader.Start()
	c.WaitReady(leader)
	for _, n := range c.Nodes() {
		keys := n.Keys("toggled")
		for _, w := range all {
			if _, listed := keys[w.in.Key()]; listed != w.registered {
				b.Errorf("whether %s lists %s is %t", n.ID, w.in.Key(), listed)
			}
		}
	}
	return all
}
