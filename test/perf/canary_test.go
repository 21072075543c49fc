package perf

import (
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/grpcclient"
)

const (
	canarySubscribers = 36
	// canaryPause lies between the arrival of one change and the next change.
	canaryPause = 100 * time.Millisecond
	// canaryPatience is when a change counts as missed.
	canaryPatience = 30 * time.Second
	canaryRounds   = 10_000
	// The bits of the instance that stays and of the one that comes and goes.
	staying, passing = 1 << 0, 1 << 1
)

var canaryService = publicService("canary")

// canary is a service outside a fleet, whose changes are timed until each subscriber holds them.
type canary struct {
	publishers []*grpcclient.Light // one on each node
	arrivals   chan time.Time

	mu      sync.Mutex
	lists   [canarySubscribers]skimmedList
	awaited uint64
	behind  map[int]bool // subscribers that do not hold the awaited list yet
}

// canaryResult has a delay for each change and subscriber.
type canaryResult struct {
	added, removed, calls []time.Duration
	missed                int
	errs                  []error
}

// newCanary connects to all nodes. The connections end with the benchmark.
func newCanary(b *testing.B, addrs []string) *canary {
	c := &canary{arrivals: make(chan time.Time, canarySubscribers), behind: map[int]bool{}}
	dial := func(i int, pushed func(string, []byte)) *grpcclient.Light {
		conn, err := dialNaming(addrs[i%len(addrs)], canaryPatience, pushed)
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(conn.Close)
		return conn
	}
	if err := canaryService.register(dial(0, nil), "127.0.0.1", firstPort); err != nil {
		b.Fatal(err)
	}
	for i := range addrs {
		c.publishers = append(c.publishers, dial(i, nil))
	}
	for i := range canarySubscribers {
		list, err := canaryService.subscribe(dial(i, func(kind string, body []byte) {
			if kind == listPush {
				c.hold(i, body)
			}
		}))
		if err != nil {
			b.Fatal(err)
		}
		c.hold(i, list)
	}
	return c
}

func (c *canary) hold(i int, body []byte) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lists[i].take(body); c.behind[i] && c.lists[i].healthy == c.awaited {
		delete(c.behind, i)
		c.arrivals <- now
	}
}

// start adds and removes an instance in turns. stop waits for the end of the round; a failure ends the rounds too.
func (c *canary) start() (stop func() canaryResult) {
	var r canaryResult
	var group sync.WaitGroup
	done := make(chan struct{})
	group.Go(func() {
		for round := 0; round < canaryRounds && r.missed+len(r.errs) == 0 && sleep(done, canaryPause); round++ {
			via, ip := c.publishers[round%len(c.publishers)], loopback(round)
			r.added = append(r.added, c.change(&r, staying|passing, func() error { return canaryService.register(via, ip, firstPort+1) })...)
			if r.missed+len(r.errs) == 0 {
				time.Sleep(canaryPause)
				r.removed = append(r.removed, c.change(&r, staying, func() error { return canaryService.deregister(via, ip, firstPort+1) })...)
			}
		}
	})
	return sync.OnceValue(func() canaryResult {
		close(done)
		group.Wait()
		return r
	})
}

// change returns the times from sending a call until each subscriber held the list want.
func (c *canary) change(r *canaryResult, want uint64, call func() error) (delays []time.Duration) {
	c.mu.Lock()
	c.awaited = want
	for i := range canarySubscribers {
		c.behind[i] = true
	}
	c.mu.Unlock()
	sent := time.Now()
	if err := call(); err != nil { // the change may still take effect
		r.errs = append(r.errs, err)
	}
	r.calls = append(r.calls, time.Since(sent))
	for timeout := time.After(canaryPatience); len(delays) < canarySubscribers; {
		select {
		case at := <-c.arrivals:
			delays = append(delays, at.Sub(sent))
		case <-timeout:
			r.missed += canarySubscribers - len(delays)
			return delays
		}
	}
	return delays
}
