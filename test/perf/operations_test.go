package perf

import (
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

var (
	previous = flag.String("previous", "", "another binary that the benchmarks of operations compare with")
	downtime = flag.Duration("downtime", 30*time.Second, "of each node in BenchmarkRollingRestart")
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

// whileWriting runs f among writers and returns the longest time that a write took, with its
// repetitions on other nodes.
func whileWriting(b *testing.B, c *nodes.Cluster, f func()) (longest time.Duration) {
	var over atomic.Bool
	var group sync.WaitGroup
	defer group.Wait() // sets the result
	defer over.Store(true)
	group.Go(func() {
		longest = load(b, c.Nodes(), writers, register, func(int) (int, bool) {
			time.Sleep(writePause)
			return int(written.Add(1)), !over.Load()
		})
	})
	f()
	return
}

func reportMillis(b *testing.B, d time.Duration, unit string) {
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(millis(d), unit)
}

// BenchmarkRollingRestart stops each node in turn for -downtime, goes on as soon as it is ready
// again, and reports the longest hold of a write. Beside it stands the longest fsync of another file
// on the same disk: a write cannot be faster than the disk.
func BenchmarkRollingRestart(b *testing.B) {
	measure := func(restart func(*testing.B, *nodes.Cluster) time.Duration) func(*testing.B) {
		return func(b *testing.B) {
			eachBinary(b, func(b *testing.B, path string) {
				c := nodes.Start(b, path, 3)
				syscall.Sync() // the files of the build
				reportMillis(b, whileSyncing(b, func() { reportMillis(b, restart(b, c), "ms-longest-write") }), "ms-longest-fsync")
			})
		}
	}
	b.Run("idle", measure(restartIdle))
	b.Run("busy", measure(func(b *testing.B, c *nodes.Cluster) time.Duration {
		return whileWriting(b, c, func() {
			for _, n := range append(c.Followers(), c.Leader()) {
				stopFor(c, n, func() { time.Sleep(*downtime) })
			}
		})
	}))
}

// restartIdle writes nothing while a node has its downtime, so that it returns with a complete log.
// The writes come when the next node has stopped and the one that returned is needed for a majority.
func restartIdle(b *testing.B, c *nodes.Cluster) (longest time.Duration) {
	order := append(c.Followers(), c.Leader())
	for i, n := range order {
		stopFor(c, n, func() { time.Sleep(*downtime) })
		next := order[(i+1)%len(order)]
		stopFor(c, next, func() {
			for _, via := range c.Others(next) {
				k := int(written.Add(1))
				longest = max(longest, load(b, []*nodes.Node{via}, 1, register, between(k, k+1)))
			}
		})
	}
	return longest
}

// stopFor stops a node, runs meanwhile, and returns when the node is ready again.
func stopFor(c *nodes.Cluster, n *nodes.Node, meanwhile func()) {
	n.Signal(syscall.SIGTERM)
	n.Exit(patience)
	meanwhile()
	n.Start()
	c.WaitReady(n)
}

// whileSyncing runs f and returns the longest of the small writes with fsync that it made meanwhile.
func whileSyncing(b *testing.B, f func()) (longest time.Duration) {
	file, err := os.CreateTemp(b.TempDir(), "probe")
	if err != nil {
		b.Fatal(err)
	}
	defer file.Close()
	var over atomic.Bool
	var group sync.WaitGroup
	defer group.Wait() // sets the result
	defer over.Store(true)
	group.Go(func() {
		for ; !over.Load(); time.Sleep(writePause) {
			began := time.Now()
			_, err := file.WriteAt([]byte{0}, 0)
			if err = errors.Join(err, file.Sync()); err != nil {
				b.Error(err)
				return
			}
			longest = max(longest, time.Since(began))
		}
	})
	f()
	return
}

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

// BenchmarkRestore reports the time from sending a backup of -instances to a follower until all
// nodes hold it. With -previous the two clusters take turns, because a machine's speed drifts.
func BenchmarkRestore(b *testing.B) {
	paths := []string{binary(b)}
	if *previous != "" {
		paths = append(paths, *previous)
	}
	var clusters []*nodes.Cluster
	files, ms := map[*nodes.Cluster]string{}, map[*nodes.Cluster]turns.Series{}
	for _, path := range paths {
		c := nodes.Start(b, path, 3)
		load(b, c.Nodes(), conns, register, between(0, *instances))
		file, err := c.Leader().Backup(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		clusters, files[c] = append(clusters, c), file
	}
	for _, c := range turns.Alternate(turns.Enough, clusters...) {
		time.Sleep(2 * time.Second) // for the snapshots and the garbage of the last turn
		ms[c] = append(ms[c], millis(restore(b, c, files[c])))
	}
	figure("restore", "%s ms", ms[clusters[0]].Text(0))
	if *previous != "" {
		figure("restore, previous", "%s ms; ratio %s", ms[clusters[1]].Text(0), ms[clusters[0]].Over(ms[clusters[1]]).Text(2))
	}
	b.ReportMetric(0, "ns/op")
}

func restore(b *testing.B, c *nodes.Cluster, file string) time.Duration {
	load(b, c.Nodes(), 1, register, between(*instances, *instances+1)) // which the restore has to remove
	via, began := c.Followers()[0], time.Now()
	if a, err := via.Restore(b.Context(), file); err != nil || a.Status != http.StatusOK {
		b.Fatalf("restore through %s: %d %s %v", via.ID, a.Status, a.Body, err)
	}
	for _, n := range c.Nodes() {
		c.Within(patience, fmt.Sprint(*instances, " instances on ", n.ID), func() bool {
			var status struct{ Instances int }
			return n.Get(b.Context(), "/status", &status) == nil && status.Instances == *instances
		})
	}
	return time.Since(began)
}
