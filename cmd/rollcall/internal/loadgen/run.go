package loadgen

import (
	"context"
	"fmt"
	"io"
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

	done       atomic.Int64 // requests of the present loop that have ended
	registered atomic.Int64 // instances that may be there
}

// prepare registers the instances that the measurement works on.
func (r *run) prepare(ctx context.Context) error {
	stop := r.report("registering")
	defer stop()
	r.registered.Store(int64(r.opts.Instances))
	t := r.each(ctx, r.opts.Instances, func(ctx context.Context, i, node int) error { return r.fleet.do(ctx, "register", i, node) })
	if t.first != nil {
		return fmt.Errorf("register the instances (%d of %d failed): %w", t.failed, r.opts.Instances, t.first)
	}
	return ctx.Err()
}

func (r *run) measure(ctx context.Context) (Report, error) {
	if r.opts.Op != "live" {
		return r.timed(ctx, r.opts.Op, func() tally { return r.full(ctx) })
	}
	report, err := r.timed(ctx, r.opts.Op, func() tally { return r.live(ctx) })
	if err == nil {
		report.Unhealthy, err = r.fleet.worstMissing(ctx)
	}
	return report, err
}

// timed runs work, shows its progress under name, and sums up its requests.
func (r *run) timed(ctx context.Context, name string, work func() tally) (Report, error) {
	before, err := r.fleet.index(ctx)
	if err != nil {
		return Report{}, err
	}
	metrics := r.fleet.scrape(ctx)
	stop := r.report(name)
	t := work()
	stop()
	after, err := r.fleet.index(ctx)
	if err != nil {
		return Report{}, err
	}
	report := r.summary(t)
	report.IndexGrowth = after - before
	if r.opts.Op == "register" {
		report.Writes = breakdown(metrics, r.fleet.scrape(ctx), len(r.opts.Addrs))
	}
	return report, ctx.Err()
}

// full sends as fast as the connections allow.
func (r *run) full(ctx context.Context) tally {
	bounded, cancel := context.WithTimeout(ctx, r.opts.Duration)
	defer cancel()
	n, modulo := 0, r.opts.Instances
	if r.opts.Op == "register" {
		n, modulo = r.opts.Instances, r.opts.Instances
	}
	return r.each(bounded, n, func(ctx context.Context, i, node int) error {
		if r.opts.Op == "register" {
			r.registered.Add(1) // each sends every number that it draws
		}
		return r.fleet.do(ctx, r.opts.Op, i%modulo, node)
	})
}

// live lets every instance beat once an interval, evenly spread.
func (r *run) live(ctx context.Context) tally {
	rounds := int(r.opts.Duration / r.opts.Interval)
	t := r.drive(ctx, loop{
		workers: r.opts.Conns, n: max(1, rounds) * r.opts.Instances,
		due: func(i int) time.Duration {
			return time.Duration(float64(r.opts.Interval) * float64(i) / float64(r.opts.Instances))
		},
		send: func(ctx context.Context, i, node int) error {
			return r.fleet.do(ctx, "live", i%r.opts.Instances, node+i)
		},
	})
	t.latencies = nil // this load reports none
	return t
}

func (r *run) summary(t tally) Report {
	report := Report{
		Op: r.opts.Op, Nodes: len(r.opts.Addrs), Conns: r.opts.Conns, Instances: r.opts.Instances,
		Seconds: t.took.Seconds(), Done: t.done, Failed: t.failed, PerSecond: t.perSecond(),
	}
	if t.first != nil {
		report.FirstFailure = t.first.Error()
	}
	report.Samples = len(t.latencies)
	report.P50Ms, report.P99Ms, report.MaxMs = percentiles(t.latencies)
	return report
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
	t := r.each(ctx, int(r.registered.Load()), func(ctx context.Context, i, node int) error { return r.fleet.do(ctx, "deregister", i, node) })
	if t.first != nil {
		return fmt.Errorf("remove the instances (%d left): %w", t.failed, t.first)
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
