package grpcapi_test

import (
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// smallCalls has so many calls of each small kind open at one time, and wants all to succeed.
func smallCalls(t *testing.T, c *rawConn, each int) {
	t.Helper()
	var streams []*rawStream
	for i := range each {
		name := "s" + strconv.Itoa(i)
		streams = append(streams,
			c.ask("HealthCheckRequest", object{}),
			c.ask("InstanceRequest", grpcclient.InstanceBody(name, "registerInstance", "10.0.0.1", 1)),
			c.ask("InstanceRequest", grpcclient.InstanceBody("gone", "deregisterInstance", "10.0.0.1", 1)),
			c.ask("ServiceQueryRequest", object{"serviceName": "small"}))
	}
	synctest.Wait()
	outcomes := make(chan string)
	for _, s := range streams {
		go func() { outcomes <- s.outcome() }()
	}
	for range streams {
		if got := <-outcomes; !contains(got, `"success":true`) {
			t.Errorf("a small call: %.200q", got)
		}
	}
}

func TestFullPool_ConcurrentSmallCallsSucceed(t *testing.T) {
	large := object{"serviceName": "large"}
	for name, tc := range map[string]struct {
		before, after func(c *rawConn) // the pool is full
		calls         int
	}{
		"alone":            {calls: 16},
		"beyond the usual": {calls: 100},
		"beside an unread response": {calls: 16, before: func(c *rawConn) {
			c.ask("ServiceQueryRequest", object{"serviceName": "medium"})
		}},
		"beside unread large responses": {calls: 16, before: func(c *rawConn) {
			for range 30 {
				c.ask("ServiceQueryRequest", object{"serviceName": "cached"})
				synctest.Wait()
			}
		}},
		"beside calls that wait for the pool": {calls: 16, after: func(c *rawConn) {
			for range 30 {
				go c.ask("ServiceQueryRequest", large).outcome()
			}
		}},
		"beside messages that are skipped": {calls: 16, after: func(c *rawConn) {
			message := framed(&payload.Payload{Type: "BatchInstanceRequest", Body: make([]byte, 1<<20)})
			for range 30 {
				c.open(payload.MethodRequest).write(message[:4<<10], false)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				memory := inflight.New(20<<20, 1<<20)
				w := startVirtual(t, allow(memory))
				for service, count := range map[string]int{"small": 6, "medium": 38, "cached": 200, "large": 200} {
					w.changed(key(service), hosts(0, count))
				}
				c := w.setUpRaw()
				if tc.before != nil {
					tc.before(c)
				}
				synctest.Wait()
				defer fill(memory.Requests)()
				if tc.after != nil {
					tc.after(c)
				}
				synctest.Wait()
				smallCalls(t, c, tc.calls/4)
			})
		})
	}
}

func TestFullPool_CallsThatWaitInVainAreRefused(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		memory := inflight.New(20<<20, 1<<20)
		c := startVirtual(t, allow(memory)).setUpRaw()
		defer fill(memory.Requests)()
		for range inflight.FreeCalls + 3 { // three get the free bytes once they have waited
			c.open(payload.MethodRequest)
		}
		time.Sleep(2 * time.Second)
		var streams []*rawStream
		for range 8 {
			streams = append(streams, c.ask("ServiceQueryRequest", object{"serviceName": "orders"}))
		}
		c.ok("HealthCheckRequest", object{})
		for _, s := range streams {
			if got := s.outcome(); !contains(got, "QueryServiceResponse") || !contains(got, noRequestMemory) {
				t.Errorf("%q", got)
			}
		}
	})
}
