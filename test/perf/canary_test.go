package perf

import (
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/grpcclient"
)

const (
	canarySubscribers = 36
	// Each owner has an instance to remove in each of the shrinking services. The two numbers have no
	// common factor, so that removals can change both the owner and the service every time.
	canaryOwners, shrinking = 20, 31
	// growing is the number of the service that gets the additions.
	growing = shrinking
	// removalGap lies between two removals, whatever has become of the first.
	removalGap = 150 * time.Millisecond
	// canaryPause lies between the arrival of one change of the growing service and the next.
	canaryPause = 100 * time.Millisecond
	// canaryPatience is when a change counts as missed.
	canaryPatience = 30 * time.Second
	canaryPrefix   = "canary-"
)

func canaryService(n int) serviceRef { return publicService(canaryPrefix + strconv.Itoa(n)) }

// canary is some services outside a fleet, whose changes are timed until each subscriber holds them.
// In each, the instance with bit 0 stays.
type canary struct {
	publishers []*grpcclient.Light // of additions, one on each node
	owners     [canaryOwners]struct {
		sync.Mutex // an owner makes one call at a time
		conn       *grpcclient.Light
	}
	removed int // instances of the owners

	mu      sync.Mutex
	lists   [canarySubscribers][growing + 1]skimmedList
	pending map[*canaryChange]bool
	result  canaryResult
}

// canaryChange is an instance that comes or goes.
type canaryChange struct {
	service, bit int
	comes        bool
	held         map[int]time.Time // by subscriber
	everywhere   chan struct{}
}

// timings have a call for each change, and a delay for each change and subscriber.
type timings struct{ calls, delays []time.Duration }

type canaryResult struct {
	additions, removals timings
	exhausted           bool
	missed              int
	errs                []error
}

// newCanary connects to all nodes. The connections end with the benchmark.
func newCanary(b *testing.B, addrs []string) *canary {
	c := &canary{pending: map[*canaryChange]bool{}}
	must := func(err error) {
		if err != nil {
			b.Fatal(err)
		}
	}
	dial := func(i int, pushed func(string, []byte)) *grpcclient.Light {
		conn, err := dialNaming(addrs[i%len(addrs)], canaryPatience, pushed)
		must(err)
		b.Cleanup(conn.Close)
		return conn
	}
	keeper := dial(0, nil)
	for s := range growing + 1 {
		must(canaryService(s).register(keeper, loopback(0), firstPort))
	}
	for k := range c.owners {
		c.owners[k].conn = dial(k, nil)
		for s := range shrinking {
			must(canaryService(s).register(c.owners[k].conn, loopback(0), firstPort+1+k))
		}
	}
	for i := range addrs {
		c.publishers = append(c.publishers, dial(i, nil))
	}
	for i := range canarySubscribers {
		conn := dial(i, func(kind string, body []byte) { c.pushed(i, kind, body) })
		for s := range growing + 1 {
			list, err := canaryService(s).subscribe(conn)
			must(err)
			c.hold(i, s, list)
		}
	}
	if !holdsWithin(canaryPatience, c.full) {
		b.Fatal("a subscriber of the canary lacks instances")
	}
	return c
}

// full tells whether all subscribers hold all instances that are to be removed.
func (c *canary) full() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.lists {
		for _, list := range c.lists[i][:shrinking] {
			if list.healthy != 1<<(1+canaryOwners)-1 {
				return false
			}
		}
	}
	return true
}

func (c *canary) pushed(subscriber int, kind string, body []byte) {
	service, err := strconv.Atoi(strings.TrimPrefix(string(grpcclient.Field(body, "serviceName")), canaryPrefix))
	if kind == listPush && err == nil {
		c.hold(subscriber, service, body)
	}
}

func (c *canary) hold(subscriber, service int, body []byte) {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	list := &c.lists[subscriber][service]
	list.take(body)
	for ch := range c.pending {
		if _, had := ch.held[subscriber]; had || ch.service != service || (list.healthy>>ch.bit&1 == 1) != ch.comes {
			continue
		}
		if ch.held[subscriber] = now; len(ch.held) == canarySubscribers {
			close(ch.everywhere)
		}
	}
}

// start makes removals and additions independently. After end no timed change is sent; result then
// waits for those under way.
func (c *canary) start() (end func(), result func() canaryResult) {
	c.result = canaryResult{}
	var group sync.WaitGroup
	done := make(chan struct{})
	group.Go(func() { c.remove(done) })
	group.Go(func() { c.add(done) })
	return sync.OnceFunc(func() { close(done) }), func() canaryResult {
		group.Wait()
		return c.result
	}
}

func (c *canary) remove(done <-chan struct{}) {
	var group sync.WaitGroup
	defer group.Wait()
	for ; sleep(done, removalGap); c.removed++ {
		if c.removed == canaryOwners*shrinking {
			c.result.exhausted = true
			return
		}
		k, service := c.removed%canaryOwners, c.removed%shrinking
		group.Go(func() {
			c.change(&c.result.removals, &canaryChange{service: service, bit: 1 + k}, func() error {
				c.owners[k].Lock()
				defer c.owners[k].Unlock()
				return canaryService(service).deregister(c.owners[k].conn, loopback(0), firstPort+1+k)
			})
		})
	}
}

// add times one addition after the other, and takes each back untimed. A failure ends it.
func (c *canary) add(done <-chan struct{}) {
	service := canaryService(growing)
	for round, ok := 0, true; ok && sleep(done, canaryPause); round++ {
		via, ip := c.publishers[round%len(c.publishers)], loopback(round)
		ok = c.change(&c.result.additions, &canaryChange{service: growing, bit: 1, comes: true}, func() error { return service.register(via, ip, firstPort+1) })
		if ok {
			time.Sleep(canaryPause)
			ok = c.change(new(timings), &canaryChange{service: growing, bit: 1}, func() error { return service.deregister(via, ip, firstPort+1) })
		}
	}
}

// change notes the times from sending a call until each subscriber holds its effect, and reports whether all went well.
func (c *canary) change(into *timings, ch *canaryChange, call func() error) bool {
	ch.held, ch.everywhere = map[int]time.Time{}, make(chan struct{})
	c.mu.Lock()
	c.pending[ch] = true
	c.mu.Unlock()
	sent := time.Now()
	err := call() // after an error the change may still take effect
	took := time.Since(sent)
	sleep(ch.everywhere, canaryPatience)

	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, ch)
	into.calls = append(into.calls, took)
	for _, at := range ch.held {
		into.delays = append(into.delays, at.Sub(sent))
	}
	if err != nil {
		c.result.errs = append(c.result.errs, err)
	}
	c.result.missed += canarySubscribers - len(ch.held)
	return err == nil && len(ch.held) == canarySubscribers
}
