package grpcclient

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// retryPause is the time between two tries of a client of a Fleet.
const retryPause = 100 * time.Millisecond

// Fleet is a number of clients that each keep one instance published, as an SDK does: when its
// connection ends or its node asks for it, a client moves to the next node and publishes again. Its methods are safe
// for concurrent use.
type Fleet struct {
	// Calls counts publishes, Acknowledged those that succeeded.
	Calls, Acknowledged atomic.Int64

	service   string
	published []atomic.Int64 // clients by node
	stop      context.CancelFunc
	clients   sync.WaitGroup
}

// StartFleet starts size clients, spread over the gRPC addresses. They stop with the test.
func StartFleet(tb testing.TB, service string, size int, addrs ...string) *Fleet {
	ctx, stop := context.WithCancel(context.Background())
	f := &Fleet{service: service, published: make([]atomic.Int64, len(addrs)), stop: stop}
	tb.Cleanup(f.Kill)
	for i := range size {
		f.clients.Go(func() {
			for node := i % len(addrs); ctx.Err() == nil; node = (node + 1) % len(addrs) {
				f.hold(ctx, addrs[node], &f.published[node], simclient.Instance{IP: "10.0.0.1", Port: 1 + i})
				pause(ctx.Done())
			}
		})
	}
	return f
}

// hold keeps an instance published at one node until the connection ends.
func (f *Fleet) hold(ctx context.Context, addr string, published *atomic.Int64, in simclient.Instance) {
	c, err := simclient.Dial(ctx, simclient.Options{Addr: addr, Timeout: wait.Patience})
	if err != nil {
		return
	}
	defer c.Close()
	for f.Calls.Add(1); c.Publish(ctx, f.service, in) != nil; f.Calls.Add(1) {
		if !pause(c.Done()) {
			return
		}
	}
	f.Acknowledged.Add(1)
	published.Add(1)
	select {
	case <-c.Done():
	case <-c.AskedToMove():
	}
	published.Add(-1)
}

// pause is false when done is closed first.
func pause(done <-chan struct{}) bool {
	select {
	case <-done:
		return false
	case <-time.After(retryPause):
		return true
	}
}

// Published is the number of clients whose present connection has published its instance.
func (f *Fleet) Published() (n int) {
	for node := range f.published {
		n += f.At(node)
	}
	return n
}

// At is Published for one node, by its place among the addresses.
func (f *Fleet) At(node int) int { return int(f.published[node].Load()) }

// Kill drops all connections and waits for the clients.
func (f *Fleet) Kill() {
	f.stop()
	f.clients.Wait()
}
