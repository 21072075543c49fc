package retry

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// fakeNode has no leader until electedAt, if that is set, and is in the next term from then on.
type fakeNode struct {
	epoch     Epoch
	faulty    bool
	electedAt time.Time
}

func (n *fakeNode) Epoch() Epoch {
	epoch := n.epoch
	if !n.electedAt.IsZero() && !time.Now().Before(n.electedAt) {
		epoch.Term++
	}
	return epoch
}
func (n *fakeNode) Faulty() bool                   { return n.faulty }
func (n *fakeNode) HasLeader(context.Context) bool { return !time.Now().Before(n.electedAt) }

func settled() (*fakeNode, *Policy) {
	node := &fakeNode{epoch: Epoch{Term: 2, Faults: 3}}
	p := New(node)
	p.Settle()
	return node, p
}

// attempts is how often a request is sent that gets the status twice and then succeeds.
func attempts(p *Policy, method string, status int) (sent int) {
	p.Do(method, func() int {
		if sent++; sent <= 2 {
			return status
		}
		return http.StatusOK
	})
	return sent
}

func TestDo_RetriesOnlyAfterAnElectionOrAFault(t *testing.T) {
	for name, tc := range map[string]struct {
		event        func(*fakeNode)
		status, want int
	}{
		"stable cluster":     {func(*fakeNode) {}, 503, 1},
		"new term":           {func(n *fakeNode) { n.epoch.Term++ }, 503, 3},
		"new term, timeout":  {func(n *fakeNode) { n.epoch.Term++ }, 504, 3},
		"new term, error":    {func(n *fakeNode) { n.epoch.Term++ }, 500, 1},
		"election under way": {func(n *fakeNode) { n.electedAt = time.Now().Add(5 * time.Second) }, 503, 3},
		"past fault":         {func(n *fakeNode) { n.epoch.Faults++ }, 503, 3},
		"fault in effect":    {func(n *fakeNode) { n.faulty = true }, 503, 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			node, p := settled()
			tc.event(node)
			if got := attempts(p, http.MethodPost, tc.status); got != tc.want {
				t.Errorf("%s: %d attempts, want %d", name, got, tc.want)
			}
		})
	}
}

func TestDo_AnAcceptedWriteEndsTheRetries(t *testing.T) {
	node, p := settled()
	node.epoch.Term++
	read, write, next := attempts(p, http.MethodGet, 503), attempts(p, http.MethodPost, 503), attempts(p, http.MethodPost, 503)
	if read != 3 || write != 3 || next != 1 {
		t.Errorf("%d, %d and %d attempts, want 3, 3 and 1", read, write, next)
	}
}

func TestDo_GivesUp(t *testing.T) {
	for name, node := range map[string]*fakeNode{
		"lasting fault": {faulty: true},
		"no leader":     {electedAt: time.Now().Add(time.Hour)},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			New(node).Do(http.MethodPost, func() int { return 503 })
			if took := time.Since(start); took < wait.Patience || took > wait.Patience+time.Second {
				t.Errorf("%s: gave up after %s, want %s", name, took, wait.Patience)
			}
		})
	}
}
