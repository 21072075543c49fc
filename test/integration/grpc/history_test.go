package grpc

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// register is the model of what one connection publishes in a service: the port of its
// instance, 0 for none. A write has an input, a read an output.
var register = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		if input != nil {
			return true, input
		}
		return output == state, state
	},
}

// history is the operations on one service.
type history struct {
	service     string
	began       time.Time
	acked, read atomic.Int64

	mu   sync.Mutex
	ops  []porcupine.Operation
	last int64 // result of now
}

// now grows with each call, so that events at one instant of virtual time keep their order.
func (h *history) now() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = max(h.last+1, int64(time.Since(h.began)))
	return h.last
}

func (h *history) add(op porcupine.Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops = append(h.ops, op)
}

// write publishes a port or, each third time, withdraws. A call that failed stays open to the
// end, since the node goes on trying.
func (h *history) write(ctx context.Context, c *simclient.Client, n int) {
	op, instances := porcupine.Operation{Input: 0, Call: h.now(), Return: math.MaxInt64}, []simclient.Instance{}
	if n%3 != 0 {
		op.Input, instances = n, append(instances, simclient.Instance{IP: "10.0.0.1", Port: n})
	}
	if c.Publish(ctx, h.service, instances...) == nil {
		op.Return = h.now()
		h.acked.Add(1)
	}
	h.add(op)
}

// readAt makes a linearizable read over HTTP; one that fails says nothing.
func (h *history) readAt(m *cluster.Member) {
	op := porcupine.Operation{Call: h.now(), Output: 0}
	a, err := m.Do(http.MethodGet, "/instance/list", "consistency=linearizable&serviceName="+h.service)
	var list struct{ Hosts []cluster.Host }
	if err != nil || a.Status != http.StatusOK || json.Unmarshal([]byte(a.Body), &list) != nil {
		return
	}
	for _, host := range list.Hosts { // two at once make a value that nobody wrote
		op.Output = op.Output.(int)<<16 + host.Port
	}
	op.Return = h.now()
	h.add(op)
	h.read.Add(1)
}

// repeat calls do with 1, 2, 3 ... until either channel is closed.
func repeat(stop, ended <-chan struct{}, do func(n int)) {
	for n := 1; ; n++ {
		select {
		case <-stop:
			return
		case <-ended:
			return
		case <-time.After(30 * time.Millisecond):
			do(n)
		}
	}
}

func TestHistories_OfPublishesAreLinearizableAcrossElections(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		row := figures.Track(t, "histories of gRPC publishes")
		c := cluster.Start(t, 3, longTTL)
		ctx, stop := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		defer func() { stop(); clients.Wait() }()
		rounds := 3
		if cluster.LongForm() {
			rounds = 40
		}
		var histories []*history
		for ; row.Rounds < rounds; row.Rounds++ {
			round, end := context.WithCancel(ctx)
			for _, m := range c.Members() {
				h, conn := &history{service: fmt.Sprint("svc-", len(histories)), began: time.Now()}, connect(t, address(m), nil)
				histories = append(histories, h)
				clients.Go(func() { repeat(round.Done(), conn.Done(), func(n int) { h.write(ctx, conn, n) }) })
				clients.Go(func() { repeat(round.Done(), nil, func(n int) { h.readAt(c.Members()[n%3]) }) })
			}
			progress(c, histories)
			leader := c.Leader()
			c.Isolate(leader, cluster.Fault{Drop: row.Rounds%2 == 0, Reset: row.Rounds%2 == 1})
			c.AwaitOther(leader)
			c.Heal()
			c.Agreed()
			progress(c, histories)
			end()
		}
		stop()
		clients.Wait()
		for _, h := range histories {
			if porcupine.CheckOperationsTimeout(register, h.ops, wait.Patience) != porcupine.Ok {
				t.Errorf("%s is not linearizable: %+v", h.service, h.ops)
			}
			row.Wrote(len(h.ops), int(h.acked.Load()), 0)
		}
		if row.Acknowledged == 0 {
			t.Error("no publish was acknowledged")
		}
	})
}

// progress waits for ten more reads in each history of the present round.
func progress(c *cluster.Cluster, histories []*history) {
	goals := make(map[*history]int64)
	for _, h := range histories[len(histories)-len(c.Members()):] {
		goals[h] = h.read.Load() + 10
	}
	for h, goal := range goals {
		c.Until("reads of "+h.service, func() bool { return h.read.Load() >= goal })
	}
}
