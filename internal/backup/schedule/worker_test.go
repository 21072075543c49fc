package schedule

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
)

// hungTarget blocks one kind of call, whatever its context says, until release is closed.
type hungTarget struct {
	Target

	call    string
	release chan struct{}
	entered atomic.Int32
}

func (h *hungTarget) enter(call string) {
	if call == h.call {
		h.entered.Add(1)
		<-h.release
	}
}

func (h *hungTarget) List(ctx context.Context) ([]string, error) {
	h.enter("list")
	return h.Target.List(ctx)
}

func (h *hungTarget) Put(ctx context.Context, name string, size int64, write func(io.Writer) error) error {
	h.enter("put")
	return h.Target.Put(ctx, name, size, write)
}

func (h *hungTarget) Delete(ctx context.Context, name string) error {
	h.enter("delete")
	return h.Target.Delete(ctx, name)
}

func TestSchedule_AHungTargetHoldsNeitherTheTermNorTheStop(t *testing.T) {
	for _, call := range []string{"list", "put", "delete"} {
		t.Run(call, func(t *testing.T) {
			inRig(t, func(r *rig) {
				r.lead(2*time.Hour - time.Second)
				hung := &hungTarget{Target: r.targets["dir"], call: call, release: make(chan struct{})}
				r.targets["dir"] = hung
				for _, term := range []time.Duration{time.Minute, time.Minute, 20 * time.Minute} {
					began := time.Now()
					if r.lead(term); time.Since(began) != term {
						r.t.Errorf("a term of %v ended after %v", term, time.Since(began))
					}
				}
				if calls, failures := hung.entered.Load(), testutil.ToFloat64(r.failures); calls != 1 || failures != 1 {
					r.t.Errorf("%d calls hang and %v failures are counted, want 1 and 1", calls, failures)
				}
				r.Close()
				close(hung.release)
				r.lead(61 * time.Minute)
				if age := time.Since(time.Unix(int64(testutil.ToFloat64(r.newest)), 0)); age > time.Hour {
					r.t.Errorf("the target is back, and the newest backup is %v old", age)
				}
			})
		})
	}
}
