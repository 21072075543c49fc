package requests

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// leave sends a request and resets the connection a moment later.
func leave(m *cluster.Member, text string, after time.Duration) {
	conn, err := net.Dial("tcp", strings.TrimPrefix(m.HTTP, "http://"))
	if err != nil {
		return // its queue is full
	}
	_, _ = conn.Write([]byte(text))
	<-time.After(after)
	_ = conn.(*net.TCPConn).SetLinger(0)
	_ = conn.Close()
}

// TestAbandonedRequests_LeakNothing: clients that left in the middle of a call left behind
// goroutines, watches and descriptors (hashicorp/consul #9647, #15010, #3631).
func TestAbandonedRequests_LeakNothing(t *testing.T) {
	c := cluster.StartCalm(t, 3, nil)
	c.Fill(t, "svc", 0, 100, cluster.Lasting)
	requests := func(round int) []string {
		return []string{
			"GET " + prefix + "/instance/list?serviceName=svc HTTP/1.1\r\nHost: x\r\n\r\n",
			"GET " + prefix + "/instance/list?serviceName=svc&consistency=linearizable HTTP/1.1\r\nHost: x\r\n\r\n",
			"GET " + prefix + "/instance/list?serviceName=svc&minIndex=99999999 HTTP/1.1\r\nHost: x\r\n\r\n",
			"GET /api/v1/watch?service=svc HTTP/1.1\r\nHost: x\r\n\r\n",
			"GET /api/v1/watch?service=svc&index=99999999&wait=30s HTTP/1.1\r\nHost: x\r\n\r\n",
			"PUT " + prefix + "/instance/beat?serviceName=svc&ip=10.1.0.1&port=1 HTTP/1.1\r\nHost: x\r\n\r\n",
			fmt.Sprintf("POST %s/instance?serviceName=gone&ip=10.1.0.1&port=%d HTTP/1.1\r\nHost: x\r\n\r\n", prefix, round%50),
			"POST " + prefix + "/instance HTTP/1.1\r\nHost: x\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 500\r\n\r\nserviceName=",
		}
	}
	seed := longform.Seed(t)
	storm := func(each int) {
		var wg sync.WaitGroup
		for k := range 16 {
			wg.Go(func() {
				random := rand.New(rand.NewPCG(seed, uint64(k)))
				for i := range each {
					all := requests(i)
					stay := time.Duration(random.Int64N(int64(30 * time.Millisecond)))
					leave(c.Members()[(k+i)%3], all[random.IntN(len(all))], stay)
				}
			})
		}
		wg.Wait()
	}
	storm(5) // what is made once is there
	c.WaitReady()
	goroutines, files := runtime.NumGoroutine(), cluster.Descriptors()
	storm(longform.Either(40, 100))
	c.Until("goroutines and descriptors as before", func() bool {
		return runtime.NumGoroutine() <= goroutines+goroutines/20+5 && cluster.Descriptors() <= files+files/20+5
	})
	t.Logf("goroutines %d, then %d; descriptors %d, then %d", goroutines, runtime.NumGoroutine(), files, cluster.Descriptors())
}

// TestForwardedBeats_OpenNoConnections: each call that a node passed on was a connection of
// its own, and thousands that were closed used up the ports (alibaba/nacos #3651, #11936;
// nacos-sdk-nodejs #61).
func TestForwardedBeats_OpenNoConnections(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var dials atomic.Int64
		c := cluster.Start(t, 3, func(o *server.Options) {
			dial := o.DialPeer
			o.DialPeer = func(ctx context.Context, address string) (net.Conn, error) {
				dials.Add(1)
				return dial(ctx, address)
			}
		})
		f := c.Followers()[0]
		c.Fill(t, "svc", 0, 200, cluster.Lasting)
		calls := func(each int) (taken int64) {
			var ok atomic.Int64
			var wg sync.WaitGroup
			for k := range 10 {
				wg.Go(func() {
					for i := range each {
						if a, err := f.Beat("svc", "10.1.0.1", (k*each+i)%200); err == nil && a.Status == http.StatusOK {
							ok.Add(1)
						}
						if i%10 == 0 {
							_, _ = f.Register("svc", "10.1.0.1", (k*each+i)%200, cluster.Lasting, fmt.Sprintf("weight=%d", i))
						}
					}
				})
			}
			wg.Wait()
			return ok.Load()
		}
		calls(20)
		before := dials.Load()
		taken := calls(longform.Either(60, 200))
		if opened := dials.Load() - before; opened > 10 || taken == 0 {
			t.Errorf("%d connections between nodes for %d beats, %d before them", opened, taken, before)
		}
	})
}
