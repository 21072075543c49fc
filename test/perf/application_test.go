package perf

import (
	"errors"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/test/grpcclient"
)

const (
	// replicas is the number of applications that make a service.
	replicas = 10
	fullList = 1<<replicas - 1
	// backOff times the failed attempts, at most maxBackOff, is the pause before the next one.
	backOff, maxBackOff = 100 * time.Millisecond, 5 * time.Second
	// redoEvery is the pause before failed registrations and subscriptions are repeated.
	redoEvery = 3 * time.Second
	// healthTries is how many health checks in a row must fail before an application moves.
	healthTries = 3
	away        = -1
)

// application is one client that behaves like the Java SDK 2.x: it registers an instance, subscribes
// to the ten services after its own, and does both again on the next node when its connection fails.
type application struct {
	fleet  *applications
	number int
	// node is the one on which all its calls have succeeded, or away.
	node atomic.Int32
	// arrived and heard are the times of the last such success and the last push, since the fleet's epoch.
	arrived, heard atomic.Int64

	mu    sync.Mutex
	lists [subscriptions]skimmedList
}

// service is the number of the k-th service that it subscribes to.
func (a *application) service(k int) int {
	return (a.number/replicas + 1 + k) % len(a.fleet.services)
}

// run keeps the application connected until the fleet stops. It calls started once.
func (a *application) run(started func()) {
	f := a.fleet
	started = sync.OnceFunc(started)
	defer started()
	// Half walk the list of nodes backwards, so that the clients of one node spread over the others.
	count := len(f.addrs)
	step := 1 + a.number/count%2*(count-2)
	for node, failed := a.number%count, 0; sleep(f.stopped, min(time.Duration(failed)*backOff, maxBackOff)); node = (node + step) % count {
		c, err := a.connect(f.addrs[node])
		if err != nil {
			f.lastError.Store(&err)
			failed++
			continue
		}
		failed = 0
		a.arrived.Store(int64(time.Since(f.epoch)))
		a.node.Store(int32(node))
		started()
		a.stay(c)
		a.node.Store(away)
		c.Close()
	}
}

func (a *application) connect(addr string) (*grpcclient.Light, error) {
	c, err := dialNaming(addr, sdkTimeout, a.pushed)
	if err != nil {
		a.fleet.attempts.count(err)
		return nil, err
	}
	for {
		err := a.redo(c)
		if err == nil {
			return c, nil
		}
		// After a failed call the SDK keeps a connection that passes a health check.
		if a.fleet.calls.count(err); !a.healthy(c) || !sleep(a.fleet.stopped, redoEvery) {
			c.Close()
			return nil, err
		}
	}
}

func (a *application) redo(c *grpcclient.Light) error {
	services := a.fleet.services
	if err := services[a.number/replicas].register(c, loopback(a.number), firstPort+a.number%replicas); err != nil {
		return err
	}
	for k := range subscriptions {
		list, err := services[a.service(k)].subscribe(c)
		if err != nil {
			return err
		}
		a.hold(k, list)
	}
	return nil
}

// stay checks an idle connection until it fails or the fleet stops.
func (a *application) stay(c *grpcclient.Light) {
	f := a.fleet
	timer := time.NewTimer(healthInterval)
	defer timer.Stop()
	for ; ; timer.Reset(healthInterval) {
		select {
		case <-f.stopped:
			return
		case <-c.Done():
			f.dropped.Add(1)
			return
		case <-timer.C:
		}
		idle := time.Since(f.epoch) - time.Duration(a.heard.Load())
		if *healthChecks && idle >= healthInterval && !a.healthy(c) {
			f.dropped.Add(1)
			return
		}
	}
}

func (a *application) healthy(c *grpcclient.Light) bool {
	for range healthTries {
		_, err := c.Call("HealthCheckRequest", []byte(`{"module":"internal"}`))
		if err == nil {
			return true
		}
		if a.fleet.checks.count(err); !errors.Is(err, grpcclient.ErrTimeout) {
			break
		}
	}
	return false
}

func (a *application) pushed(kind string, body []byte) {
	f := a.fleet
	a.heard.Store(int64(time.Since(f.epoch)))
	if kind != listPush {
		return
	}
	f.pushes.Add(1)
	service, err := strconv.Atoi(string(grpcclient.Field(body, "serviceName")))
	if k := (service - a.service(0) + len(f.services)) % len(f.services); err == nil && k < subscriptions {
		a.hold(k, body)
	}
}

// hold takes the k-th list, and tells the fleet which instances it lacks that the last one had.
func (a *application) hold(k int, body []byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before := a.lists[k].healthy
	a.lists[k].take(body)
	a.fleet.changed(a.service(k), before, a.lists[k].healthy)
}
