package perf

import (
	"errors"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	// replicas is the number of applications that make a service.
	replicas = 10
	fullList = 1<<replicas - 1
	away     = -1
)

// application is a model of the Java SDK that registers an instance and subscribes to the ten services after its own.
type application struct {
	fleet  *applications
	number int
	client atomic.Pointer[sdkmodel.Naming] // nil until it has made its calls

	mu    sync.Mutex
	lists [subscriptions]skimmedList
}

// source is the address that the n-th application connects from.
func source(n int) netip.Addr {
	if *oneAddress {
		return netip.Addr{}
	}
	return netip.MustParseAddr(loopback(n))
}

// service is the number of the k-th service that it subscribes to.
func (a *application) service(k int) int {
	return (a.number/replicas + 1 + k) % a.fleet.services
}

// start makes the application's calls. Those that fail are left to the redo.
func (a *application) start() {
	f := a.fleet
	c := sdkmodel.StartNaming(sdkmodel.Options{SDK: sdkmodel.Java, Nodes: f.addrs, Seed: a.number, Source: source(a.number), Observer: a})
	err := c.Register(strconv.Itoa(a.number/replicas), sdkmodel.Instance{IP: loopback(a.number), Port: firstPort + a.number%replicas})
	for k := range subscriptions {
		err = errors.Join(err, c.Subscribe(strconv.Itoa(a.service(k))))
	}
	if err != nil {
		f.lastError.Store(&err)
	}
	a.client.Store(c)
}

// settled returns the node on which all its calls have succeeded, or away, and the time of the last one.
func (a *application) settled() (node int, since time.Time) {
	if c := a.client.Load(); c != nil {
		if node, since, ok := c.Settled(); ok {
			return node, since
		}
	}
	return away, time.Time{}
}

// Failed implements sdkmodel.Observer.
func (a *application) Failed(step sdkmodel.Step, err error) {
	switch f := a.fleet; step {
	case sdkmodel.Connecting:
		f.attempts.count(err)
	case sdkmodel.Calling:
		f.calls.count(err)
	case sdkmodel.Checking:
		f.checks.count(err)
	case sdkmodel.Keeping:
		f.dropped.Add(1)
	}
}

// Listed implements sdkmodel.Observer. It tells the fleet which instances a list lacks that the last one had.
func (a *application) Listed(name string, body []byte) {
	f := a.fleet
	service, err := strconv.Atoi(name)
	k := (service - a.service(0) + f.services) % f.services
	if err != nil || k >= subscriptions {
		return
	}
	f.lists.Add(1)
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.lists[k].healthy
	a.lists[k].take(body)
	f.changed(service, before, a.lists[k].healthy)
}
