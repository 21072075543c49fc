package loadgen

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// cleanUpTimeout bounds the removal of what a run registered.
const cleanUpTimeout = 2 * time.Minute

// run is one measurement.
type run struct {
	opts     Options
	fleet    *fleet
	progress io.Writer

	next       atomic.Int64 // number of the next request
	done       atomic.Int64
	registered atomic.Int64 // instances that may be there

	mu        sync.Mutex
	latencies []time.Duration
	failed    int
	first     error
}

// each sends n requests, or as many as fit until ctx ends when n is 0, over all
// connections at once. A failed one is counted and the worker goes on.
func (r *run) each(ctx context.Context, n int, send func(ctx context.Context, i, node int) error) {
	r.next.Store(0)
	var workers sync.WaitGroup
	for w := range r.opts.Conns {
		workers.Go(func() {
			var mine []time.Duration
			for ctx.Err() == nil {
				i := int(r.next.Add(1)) - 1
				if n > 0 && i >= n {
					break
				}
				began := time.Now()
				err := send(ctx, i, w)
				if ctx.Err() != nil {
					break // cut off by the end, not by the server
				}
				r.note(err)
				mine = append(mine, time.Since(began))
			}
			r.mu.Lock()
			r.latencies = append(r.latencies, mine...)
			r.mu.Unlock()
		})
	}
	workers.Wait()
}

func (r *run) note(err error) {
	r.done.Add(1)
	if err == nil {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failed++
	if r.first == nil {
		r.first = err
	}
}

// prepare registers the instances that the measurement works on.
func (r *run) prepare(ctx context.Context) error {
	stop := r.report("registering")
	defer stop()
	r.registered.Store(int64(r.opts.Instances))
	r.each(ctx, r.opts.Instances, func(ctx context.Context, i, node int) error { return r.fleet.do(ctx, "register", i, node) })
	if r.first != nil {
		return fmt.Errorf("register the instances (%d of %d failed): %w", r.failed, r.opts.Instances, r.first)
	}
	r.latencies = nil
	return ctx.Err()
}

func (r *run) measure(ctx context.Context) (Report, error) {
	if r.opts.Op != "live" {
		return r.timed(ctx, r.opts.Op, func() { r.full(ctx) })
	}
	report, err := r.timed(ctx, r.opts.Op, func() { r.live(ctx) })
	if err == nil {
		report.Unhealthy, err = r.fleet.worstMissing(ctx)
	}
	return report, err
}

// timed runs work, shows its progress under name, and sums up its requests.
func (r *run) timed(ctx context.Context, name string, work func()) (Report, error) {
	before, err := r.fleet.index(ctx)
	if err != nil {
		return Report{}, err
	}
	metrics := r.fleet.scrape(ctx)
	r.done.Store(0)
	stop := r.report(name)
	began := time.Now()
	work()
	took := time.Since(began)
	stop()
	after, err := r.fleet.index(ctx)
	if err != nil {
		return Report{}, err
	}
	report := r.summary(took)
	report.IndexGrowth = after - before
	if r.opts.Op == "register" {
		report.Writes = breakdown(metrics, r.fleet.scrape(ctx), len(r.opts.Addrs))
	}
	return report, ctx.Err()
}

// full sends as fast as the connections allow.
func (r *run) full(ctx context.Context) {
	bounded, cancel := context.WithTimeout(ctx, r.opts.Duration)
	defer cancel()
	n, modulo := 0, r.opts.Instances
	if r.opts.Op == "register" {
		n, modulo = r.opts.Instances, r.opts.Instances
	}
	r.each(bounded, n, func(ctx context.Context, i, node int) error {
		if r.opts.Op == "register" {
			r.registered.Add(1) // each sends every number that it draws
		}
		return r.fleet.do(ctx, r.opts.Op, i%modulo, node)
	})
}

// live lets every instance beat once an interval, evenly spread.
func (r *run) live(ctx context.Context) {
	rounds := int(r.opts.Duration / r.opts.Interval)
	began := time.Now()
	r.each(ctx, max(1, rounds)*r.opts.Instances, func(ctx context.Context, i, node int) error {
		due := began.Add(time.Duration(float64(r.opts.Interval) * float64(i) / float64(r.opts.Instances)))
		if !sleepUntil(ctx, due) {
			return nil
		}
		return r.fleet.do(ctx, "live", i%r.opts.Instances, node+i)
	})
}

func (r *run) summary(took time.Duration) Report {
	report := Report{
		Op: r.opts.Op, Nodes: len(r.opts.Addrs), Conns: r.opts.Conns, Instances: r.opts.Instances,
		Seconds: took.Seconds(), Done: len(r.latencies) - r.failed, Failed: r.failed,
	}
	report.PerSecond = float64(report.Done) / took.Seconds()
	if r.first != nil {
		report.FirstFailure = r.first.Error()
	}
	if r.opts.Op == "live" {
		return report // its requests wait for their turn: their times say nothing
	}
	report.P50Ms, report.P99Ms, report.MaxMs = percentiles(r.latencies)
	return report
}

// percentiles sorts latencies and returns median, 99th percentile and maximum in milliseconds.
func percentiles(latencies []time.Duration) (p50, p99, most float64) {
	if len(latencies) == 0 {
		return 0, 0, 0
	}
	slices.Sort(latencies)
	at := func(q float64) float64 { return latencies[int(q*float64(len(latencies)-1))].Seconds() * 1000 }
	return at(0.50), at(0.99), at(1)
}

// sleepUntil is false when ctx ends before that time.
func sleepUntil(ctx context.Context, due time.Time) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(time.Until(due)):
		return true
	}
}

// cleanUp removes what the run registered, also when the run was cut off.
func (r *run) cleanUp() error {
	if r.registered.Load() == 0 {
		return nil // each would take 0 for "no end"
	}
	ctx, cancel := context.WithTimeout(context.Background(), cleanUpTimeout)
	defer cancel()
	stop := r.report("removing")
	defer stop()
	r.failed, r.first = 0, nil
	r.each(ctx, int(r.registered.Load()), func(ctx context.Context, i, node int) error { return r.fleet.do(ctx, "deregister", i, node) })
	if r.first != nil {
		return fmt.Errorf("remove the instances (%d left): %w", r.failed, r.first)
	}
	return nil
}

// report prints how far the run is, every few seconds, until the returned function is
// called, which waits for the last line.
func (r *run) report(what string) (stop func()) {
	quit, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(5 * time.Second)
		defer tick.Stop()
		for {
			select {
			case <-quit:
				return
			case <-tick.C:
				fmt.Fprintf(r.progress, "%s: %d\n", what, r.done.Load())
			}
		}
	}()
	return func() { close(quit); <-ended }
}
