package cluster

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/testkit/retry"
)

// Retry calls send, which makes a request to this node and returns its HTTP status. It repeats
// the call after a 503 or 504 only if the term changed or the test injected a fault since the
// node last accepted a write through Retry. The request must be safe to repeat, and the caller
// checks the last response. Safe for concurrent use.
func (m *Member) Retry(method string, send func() (status int)) { m.retries.Do(method, send) }

// callRetrying is Call without a body, under Retry. A connection error is not retried.
func (m *Member) callRetrying(method, target string) (a Answer, err error) {
	m.Retry(method, func() int {
		a, err = m.Call(method, target, "")
		return a.Status
	})
	return a, err
}

// observed is a Member as its retry policy sees it.
type observed struct{ m *Member }

func (o observed) Epoch() retry.Epoch {
	return retry.Epoch{Term: o.m.raft.Load().Status().Term, Faults: o.m.c.faults.Load()}
}

func (o observed) Faulty() bool {
	for range o.m.c.broken.Range {
		return true
	}
	return false
}

func (o observed) HasLeader(ctx context.Context) bool {
	_, err := o.m.raft.Load().ReadIndex(ctx)
	return err == nil
}
