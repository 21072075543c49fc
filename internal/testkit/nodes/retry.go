package nodes

import (
	"context"
	"net/http"
	"net/url"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/testkit/retry"
)

// NoteFault records a fault that the test injects without this package, such as a partition, so
// that MustRegister may retry. Start, Signal and Kill record theirs. Safe for concurrent use.
func (c *Cluster) NoteFault() { c.faults.Add(1) }

// observed is a Node as its retry policy sees it.
type observed struct {
	n    *Node
	term atomic.Uint64
}

// Epoch has the last term that the node reported: a failed query is not a term change.
func (o *observed) Epoch() retry.Epoch {
	if term, err := o.n.Metric("rollcall_raft_term"); err == nil {
		o.term.Store(uint64(term))
	}
	return retry.Epoch{Term: o.term.Load(), Faults: o.n.c.faults.Load()}
}

// Faulty is false: a process that is dead or paused delays no write after the first that succeeds.
func (*observed) Faulty() bool { return false }

func (o *observed) HasLeader(ctx context.Context) bool {
	a, err := o.n.Send(ctx, http.MethodGet, NS+"/instance/list", url.Values{"serviceName": {"none"}, "consistency": {"linearizable"}})
	return err == nil && a.Status == http.StatusOK
}
