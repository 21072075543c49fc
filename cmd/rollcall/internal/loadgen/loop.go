package loadgen

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// loop describes the requests of a load. Every load is timed by running one with run.drive.
type loop struct {
	// workers is the number of requests in flight.
	workers int
	// n is the number of requests; 0 means as many as fit until the window or the context ends.
	n int
	// window, unless 0, is the time in which requests may start. Those in flight at its end count.
	window time.Duration
	// due, unless nil, is the earliest start of request i. Waiting for it is no part of the latency.
	due func(i int) time.Duration
	// stopOnFailure starts no request after one has failed.
	stopOnFailure bool
	// send makes request i. Each number that a worker draws is sent, unless it is not due yet when
	// the context ends.
	send func(ctx context.Context, i, worker int) error
	// before and after, unless nil, are part of the loop's time but of no request.
	before func()
	after  func(failed bool)
}

// tally is the outcome of a loop.
type tally struct {
	took         time.Duration
	done, failed int
	first        error
	latencies    []time.Duration // of failed requests too
}

// drive runs a loop and blocks until its workers have ended. A request that ends after ctx does
// not count: it was cut off by the end, not by the server.
func (r *run) drive(ctx context.Context, l loop) tally {
	r.done.Store(0)
	d := &driver{loop: l, ended: &r.done, began: time.Now()}
	if l.before != nil {
		l.before()
	}
	parts := make([]tally, l.workers)
	var workers sync.WaitGroup
	for w := range parts {
		workers.Go(func() { parts[w] = d.work(ctx, w) })
	}
	workers.Wait()
	var all tally
	if first := d.first.Load(); first != nil {
		all.first = *first
	}
	if l.after != nil {
		l.after(all.first != nil)
	}
	all.took = time.Since(d.began)
	for _, part := range parts {
		all.done += part.done
		all.failed += part.failed
		all.latencies = append(all.latencies, part.latencies...)
	}
	return all
}

// each sends n requests over all connections at once. A failed one is counted and the worker goes on.
func (r *run) each(ctx context.Context, n int, send func(ctx context.Context, i, worker int) error) tally {
	return r.drive(ctx, loop{workers: r.opts.Conns, n: n, send: send})
}

// driver is what the workers of a running loop share.
type driver struct {
	loop
	began time.Time
	next  atomic.Int64  // number of the next request
	ended *atomic.Int64 // requests that have ended, for the progress
	first atomic.Pointer[error]
}

func (d *driver) work(ctx context.Context, worker int) (mine tally) {
	for ctx.Err() == nil && d.open() {
		i := int(d.next.Add(1)) - 1
		if d.n > 0 && i >= d.n || d.due != nil && !clock.Sleep(ctx, d.due(i)-time.Since(d.began)) {
			break
		}
		began := time.Now()
		err := d.send(ctx, i, worker)
		if ctx.Err() != nil {
			break
		}
		mine.latencies = append(mine.latencies, time.Since(began))
		d.ended.Add(1)
		if err == nil {
			mine.done++
		} else {
			mine.failed++
			d.first.CompareAndSwap(nil, new(err))
		}
	}
	return mine
}

// open reports whether another request may start.
func (d *driver) open() bool {
	return (d.window == 0 || time.Since(d.began) < d.window) && (!d.stopOnFailure || d.first.Load() == nil)
}

func (t tally) perSecond() float64 { return float64(t.done) / t.took.Seconds() }

// err is nil if no request failed.
func (t tally) err() error {
	if t.first == nil {
		return nil
	}
	return fmt.Errorf("%d of %d requests failed: %w", t.failed, t.done+t.failed, t.first)
}

// percentiles sorts latencies and returns median, 99th percentile and maximum in milliseconds.
// Unlike rank, it takes the lower of two neighbours; figures of different releases must be comparable.
func percentiles(latencies []time.Duration) (p50, p99, most float64) {
	if len(latencies) == 0 {
		return 0, 0, 0
	}
	slices.Sort(latencies)
	at := func(q float64) float64 { return latencies[int(q*float64(len(latencies)-1))].Seconds() * 1000 }
	return at(0.50), at(0.99), at(1)
}

// rank returns quantile q of values that are sorted, of which there is at least one.
func rank[T any](sorted []T, q float64) T {
	return sorted[min(int(q*float64(len(sorted))), len(sorted)-1)]
}
