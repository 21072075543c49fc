package perf

import (
	"flag"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
	"github.com/rollcall-io/rollcall/test/turns"
)

var roundTrip = flag.Duration("round-trip", 20*time.Millisecond, "between the nodes in BenchmarkDistance")

// route is where a write and the read after it go, and what the turns on it saw.
type route struct {
	name           string
	writer, reader *cluster.Member
	callers, reads int // in each turn
	medians        turns.Series
	missed         atomic.Int64
}

// BenchmarkDistance registers through one of three distant nodes and lists on another at once. It
// fails on a list that lacks the instance. In a second cluster, one follower is ten times as far away.
func BenchmarkDistance(b *testing.B) {
	near, far := startDistant(b), startDistant(b)
	leader, followers, besideFar := near.Leader(), near.Followers(), far.Followers()
	far.Isolate(besideFar[1], cluster.Fault{Delay: *roundTrip * 5})
	routes := []*route{
		{name: "leader to follower", writer: leader, reader: followers[0], callers: 1, reads: 40},
		{name: "follower to follower", writer: followers[0], reader: followers[1], callers: 1, reads: 40},
		{name: "leader to follower", writer: leader, reader: followers[0], callers: 16, reads: 320},
		{name: "follower to follower", writer: followers[0], reader: followers[1], callers: 16, reads: 320},
		{name: "beside a far follower", writer: far.Leader(), reader: besideFar[0], callers: 1, reads: 40},
	}
	for _, r := range turns.Alternate(turns.Enough, routes...) {
		r.writeThenRead(b)
	}
	for _, r := range routes {
		fmt.Printf("round trip %v  %-22s %2d callers  %4d of %4d reads missed  median write %s ms\n",
			*roundTrip, r.name, r.callers, r.missed.Load(), turns.Enough*r.reads, r.medians.Text(0))
		if r.missed.Load() > 0 {
			b.Errorf("%s: %d reads missed the write before them", r.name, r.missed.Load())
		}
	}
}

func startDistant(b *testing.B) *cluster.Cluster {
	c := cluster.StartCalm(b, 3, func(o *server.Options) { o.LogLevel = "error" })
	for _, m := range c.Members() {
		c.Isolate(m, cluster.Fault{Delay: *roundTrip / 2})
	}
	// The leader learns of the longer round trip from the first write after the change.
	leader := c.Leader()
	leader.MustRegister("first", "127.0.0.1", 1)
	c.Until("all members in contact", func() bool { return len(leader.Node.Raft().OutOfContact()) == 0 })
	return c
}

var serviceNumber atomic.Int64

func (r *route) writeThenRead(b *testing.B) {
	var group sync.WaitGroup
	took := make([]time.Duration, r.reads)
	for k := range r.callers {
		group.Go(func() {
			for i := k; i < r.reads; i += r.callers {
				service, began := fmt.Sprint("s", serviceNumber.Add(1)), time.Now()
				answer, err := r.writer.Register(service, "127.0.0.1", 80)
				took[i] = time.Since(began)
				if err != nil || answer.Status != http.StatusOK {
					b.Errorf("register: %v %v", answer, err)
					return
				}
				if hosts, err := r.reader.List(service); err != nil || len(hosts) != 1 {
					r.missed.Add(1)
				}
			}
		})
	}
	group.Wait()
	r.medians.Add(millis(nearestRank(took, 0.5)))
}
