package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const (
	measuredKind = "go-v2"
	latencyName  = "a hundred changes a second reach a subscriber of another node"

	measuredServices = 20
	measuredFor      = 10 * time.Second
	changeEvery      = 10 * time.Millisecond
)

// measureLatency makes a change every hundredth of a second through one node, each the
// next in the round of the services, and takes the time from the beginning of the call
// until a subscriber at another node is called back with it or something newer. Every change
// must arrive; the times are only shown, since they depend on the machine.
func measureLatency(ctx context.Context, k *kit) error {
	a, b, _, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	feeds := make([]*agent.Feed, measuredServices)
	for i := range feeds {
		if _, err := a.Register(ctx, group, latencyService(k, i), with(instance(1), "seq", "0")); err != nil {
			return err
		}
		if feeds[i], err = b.Subscribe(ctx, group, latencyService(k, i)); err != nil {
			return err
		}
	}
	began, err := makeChanges(ctx, k, a)
	if err != nil {
		return err
	}
	var delays []time.Duration
	for seq, at := range began {
		wait, cancel := context.WithTimeout(ctx, seenWithin)
		l, err := feeds[seq%measuredServices].Await(wait, 0, func(l agent.Line) bool { return sequence(l) >= seq+1 })
		cancel()
		if err != nil {
			return fmt.Errorf("change %d: %w", seq, err)
		}
		delays = append(delays, time.Duration(l.Began-at)*time.Microsecond)
	}
	slices.Sort(delays)
	median, p99, most := delays[len(delays)/2], delays[len(delays)*99/100], delays[len(delays)-1]
	k.figures.set(latencyName, k.kind, fmt.Sprintf("%d changes: median %d ms, p99 %d ms, most %d ms",
		len(delays), median.Milliseconds(), p99.Milliseconds(), most.Milliseconds()))
	return nil
}

// makeChanges returns when each call began, in microseconds of the wall clock.
func makeChanges(ctx context.Context, k *kit, a *agent.Client) ([]int64, error) {
	count := int(measuredFor / changeEvery)
	began, errs := make([]int64, count), make([]error, count)
	var calls sync.WaitGroup
	start := time.Now()
	for i := range measuredServices { // the changes of one service must not overtake each other
		calls.Go(func() {
			for seq := i; seq < count; seq += measuredServices {
				time.Sleep(time.Until(start.Add(time.Duration(seq) * changeEvery)))
				l, err := a.Register(ctx, group, latencyService(k, i), with(instance(1), "seq", strconv.Itoa(seq+1)))
				if began[seq], errs[seq] = l.Began, err; err != nil {
					return
				}
			}
		})
	}
	calls.Wait()
	return began, cmp.Or(errs...)
}

func latencyService(k *kit, i int) string { return k.name("latency-" + strconv.Itoa(i)) }

// sequence is the number of the change that a callback brings, or -1.
func sequence(l agent.Line) int {
	if len(l.Hosts) != 1 {
		return -1
	}
	n, err := strconv.Atoi(l.Hosts[0].Metadata["seq"])
	if err != nil {
		return -1
	}
	return n
}
