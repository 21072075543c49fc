package cluster

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"
)

// Sent is a write and what was said of it.
type Sent struct {
	Port   int
	Answer Answer
	Took   time.Duration
	Err    error
}

// WriteThroughout registers one instance of 10.1.0.1 after another, from several clients
// through the nodes in turn, while disturb runs. The ports count up from 0.
func (c *Cluster) WriteThroughout(nodes []*Member, service string, disturb func()) []Sent {
	const clients = 6
	var mu sync.Mutex
	var all []Sent
	var wg sync.WaitGroup
	done := make(chan struct{})
	for k := range clients {
		wg.Go(func() {
			for port := k; ; port += clients {
				start := time.Now()
				a, err := nodes[port%len(nodes)].Register(service, "10.1.0.1", port, Lasting)
				mu.Lock()
				all = append(all, Sent{port, a, time.Since(start), err})
				mu.Unlock()
				select {
				case <-done:
					return
				case <-time.After(10 * time.Millisecond):
				}
			}
		})
	}
	disturb()
	close(done)
	wg.Wait()
	return all
}

// CheckWrites looks at what WriteThroughout sent: each write ended in time with ok or a
// 503, and what was ok is there, once, on all nodes alike.
func (c *Cluster) CheckWrites(t *testing.T, service string, all []Sent) {
	t.Helper()
	acked := map[int]bool{}
	for _, s := range all {
		switch {
		case s.Err != nil || s.Took > 12*time.Second:
			t.Errorf("write of port %d: %v after %s", s.Port, s.Err, s.Took)
		case s.Answer.Status == http.StatusOK:
			acked[s.Port] = true
		case s.Answer.Status != http.StatusServiceUnavailable || strings.Contains(s.Answer.Body, "redirect"):
			t.Errorf("write of port %d: %d %s", s.Port, s.Answer.Status, s.Answer.Body)
		}
	}
	if len(acked) == 0 {
		t.Fatal("not one write was acknowledged")
	}
	c.WaitReady()
	// A write of unknown outcome may still be on its way; a later one through the same node settles it.
	for _, m := range c.Members() {
		m.MustRegister(service+"-barrier", "10.1.0.1", m.index, Lasting)
	}
	c.Sync()
	var first []Host
	for _, m := range c.Members() {
		var hosts []Host
		c.Until("acknowledged writes on "+m.ID, func() bool {
			var err error
			hosts, err = m.List(service)
			found := 0
			for _, h := range hosts {
				if acked[h.Port] {
					found++
				}
			}
			return err == nil && found == len(acked) && (first == nil || len(hosts) == len(first))
		})
		if first == nil {
			first = hosts
		}
		for i, h := range hosts {
			if h.Port != first[i].Port {
				t.Fatalf("%s lists port %d where %s lists %d", m.ID, h.Port, c.Members()[0].ID, first[i].Port)
			}
		}
	}
	t.Logf("%d writes, %d acknowledged", len(all), len(acked))
}

// Fill registers instances of 10.1.0.1, ports from..to-1, several at a time through all
// running nodes, under Retry. On return all of these nodes list them.
func (c *Cluster) Fill(t *testing.T, service string, from, to int, more ...string) {
	t.Helper()
	const clients = 12
	nodes := c.Running()
	var wg sync.WaitGroup
	for k := range clients {
		wg.Go(func() {
			for port := from + k; port < to; port += clients {
				a, err := nodes[port%len(nodes)].registerRetrying(service, "10.1.0.1", port, more)
				if err != nil || a.Status != http.StatusOK {
					t.Errorf("register port %d: %v %+v", port, err, a)
					return
				}
			}
		})
	}
	wg.Wait()
	c.Sync()
}

// Sync waits until every running node has applied all that any of them has applied now. An answer
// to a write waits only a few milliseconds for other nodes, so call it before reading there.
func (c *Cluster) Sync() {
	c.t.Helper()
	var index uint64
	for _, m := range c.Running() {
		index = max(index, m.Node.State().Applied())
	}
	for _, m := range c.Running() {
		c.Until("the last write on "+m.ID, func() bool { return m.Node.State().Applied() >= index })
	}
}
