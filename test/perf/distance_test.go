package perf

import (
	"flag"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
)

var roundTrip = flag.Duration("round-trip", 20*time.Millisecond, "between the nodes in BenchmarkDistance")

// BenchmarkDistance registers through one of three distant nodes and lists on another at once. It
// fails on a list that lacks the instance. Then it moves one follower ten times as far away.
func BenchmarkDistance(b *testing.B) {
	c := cluster.StartCalm(b, 3, func(o *server.Options) { o.LogLevel = "error" })
	for _, m := range c.Members() {
		c.Isolate(m, cluster.Fault{Delay: *roundTrip / 2})
	}
	leader, followers := c.Leader(), c.Followers()
	// The leader learns of the longer round trip from the first write after the change.
	leader.MustRegister("first", "127.0.0.1", 1)
	c.Until("all members in contact", func() bool { return len(leader.Node.Raft().OutOfContact()) == 0 })
	for _, size := range []struct{ callers, reads int }{{1, 200}, {16, 1000}} {
		writeThenRead(b, "leader to follower", leader, followers[0], size.callers, size.reads)
		writeThenRead(b, "follower to follower", followers[0], followers[1], size.callers, size.reads)
	}
	c.Isolate(followers[1], cluster.Fault{Delay: *roundTrip * 5})
	writeThenRead(b, "beside a far follower", leader, followers[0], 1, 100)
}

var serviceNumber atomic.Int64

func writeThenRead(b *testing.B, name string, writer, reader *cluster.Member, callers, reads int) {
	var missed atomic.Int64
	var group sync.WaitGroup
	took := make([]time.Duration, reads)
	for k := range callers {
		group.Go(func() {
			for i := k; i < reads; i += callers {
				service, began := fmt.Sprint("s", serviceNumber.Add(1)), time.Now()
				answer, err := writer.Register(service, "127.0.0.1", 80)
				took[i] = time.Since(began)
				if err != nil || answer.Status != http.StatusOK {
					b.Errorf("register: %v %v", answer, err)
					return
				}
				if hosts, err := reader.List(service); err != nil || len(hosts) != 1 {
					missed.Add(1)
				}
			}
		})
	}
	group.Wait()
	slices.Sort(took)
	fmt.Printf("round trip %v  %-22s %2d callers  %4d of %4d reads missed  write p50 %4d ms\n",
		*roundTrip, name, callers, missed.Load(), reads, took[reads/2].Milliseconds())
	if missed.Load() > 0 {
		b.Errorf("%s: %d reads missed the write before them", name, missed.Load())
	}
}
