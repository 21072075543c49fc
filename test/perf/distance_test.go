package perf

import (
	"flag"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/server"
	"github.com/rollcall-io/rollcall/test/cluster"
)

var roundTrip = flag.Duration("round-trip", 20*time.Millisecond, "between the nodes in BenchmarkDistance")

// route is where a write and the read after it go, and what the turns on it saw.
type route struct {
	name           string
	writer, reader *cluster.Member
	far            *cluster.Member // nil if all are equally near
	callers, reads int             // in each turn
	medians        turns.Series
	missed         atomic.Int64
}

// BenchmarkDistance registers through one of three distant nodes and lists on another at once. It
// fails on a list that lacks the instance. In some turns, one follower is ten times as far away.
func BenchmarkDistance(b *testing.B) {
	c := cluster.StartCalm(b, 3, func(o *server.Options) { o.LogLevel = "error" })
	near := func() {
		for _, m := range c.Members() {
			c.Isolate(m, cluster.Fault{Delay: *roundTrip / 2})
		}
		c.Until("all members in contact", func() bool {
			// The leader learns of a new round trip from the writes after the change.
			c.Leader().MustRegister(fmt.Sprint("s", serviceNumber.Add(1)), "127.0.0.1", 80)
			return len(c.Leader().Node.Raft().OutOfContact()) == 0
		})
	}
	near()
	leader, followers := c.Leader(), c.Followers()
	routes := []*route{
		{name: "leader to follower", writer: leader, reader: followers[0], callers: 1, reads: 40},
		{name: "follower to follower", writer: followers[0], reader: followers[1], callers: 1, reads: 40},
		{name: "leader to follower", writer: leader, reader: followers[0], callers: 16, reads: 320},
		{name: "follower to follower", writer: followers[0], reader: followers[1], callers: 16, reads: 320},
		{name: "beside a far follower", writer: leader, reader: followers[0], callers: 1, reads: 40, far: followers[1]},
	}
	for _, r := range turns.Alternate(turns.Enough, routes...) {
		if r.far != nil {
			c.Isolate(r.far, cluster.Fault{Delay: *roundTrip * 5})
		}
		r.writeThenRead(b)
		near()
	}
	for _, r := range routes {
		fmt.Printf("round trip %v  %-22s %2d callers  %4d of %4d reads missed  median write %s ms\n",
			*roundTrip, r.name, r.callers, r.missed.Load(), turns.Enough*r.reads, r.medians.Text(0))
		if r.missed.Load() > 0 {
			b.Errorf("%s: %d reads missed the write before them", r.name, r.missed.Load())
		}
	}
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
