package loadgen

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

var errRefused = errors.New("refused")

func TestLoop_SendsEachNumberOnceAndCountsFailures(t *testing.T) {
	var sent [100]atomic.Int32
	got := new(run).drive(t.Context(), loop{workers: 7, n: len(sent), send: func(_ context.Context, i, _ int) error {
		if sent[i].Add(1); i%10 == 0 {
			return errRefused
		}
		return nil
	}})
	if got.done != 90 || got.failed != 10 || len(got.latencies) != 100 || !errors.Is(got.err(), errRefused) {
		t.Errorf("%d done, %d failed, %d latencies, %v", got.done, got.failed, len(got.latencies), got.err())
	}
	for i := range sent {
		if n := sent[i].Load(); n != 1 {
			t.Errorf("request %d was sent %d times", i, n)
		}
	}
}

// The clock is synctest's, so the times are exact.
func TestLoop_EndsAndTimesAsDescribed(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		loop         loop
		deadline     time.Duration
		done, failed int
		took         time.Duration
	}{
		"a request in flight at the window's end counts": {loop{workers: 2, window: 3 * s / 2}, time.Hour, 4, 0, 2 * s},
		"one in flight at the context's end does not":    {loop{workers: 2}, 3 * s / 2, 2, 0, 2 * s},
		"a failure stops it on request":                  {loop{workers: 1, n: 9, stopOnFailure: true}, time.Hour, 5, 1, 6 * s},
		"requests wait until they are due": {
			loop{workers: 3, n: 3, due: func(i int) time.Duration { return time.Duration(i) * 10 * s }}, time.Hour, 3, 0, 21 * s},
		"before and after are timed": {
			loop{workers: 1, n: 1, before: func() { time.Sleep(2 * s) }, after: func(bool) { time.Sleep(4 * s) }}, time.Hour, 1, 0, 7 * s},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			c.loop.send = func(_ context.Context, i, _ int) error {
				if time.Sleep(s); i == 5 {
					return errRefused
				}
				return nil
			}
			got := new(run).drive(ctx, c.loop)
			if got.done != c.done || got.failed != c.failed || got.took != c.took ||
				!slices.Equal(got.latencies, slices.Repeat([]time.Duration{s}, c.done+c.failed)) {
				t.Errorf("%s: %+v", name, got)
			}
		})
	}
}

func TestPercentiles_RankUnsortedLatencies(t *testing.T) {
	var latencies []time.Duration
	for i := 100; i > 0; i-- {
		latencies = append(latencies, time.Duration(i)*time.Second)
	}
	if p50, p99, most := percentiles(latencies); p50 != 50_000 || p99 != 99_000 || most != 100_000 {
		t.Errorf("p50 %v, p99 %v, max %v", p50, p99, most)
	}
}
