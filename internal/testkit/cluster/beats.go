package cluster

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// Beating sends beats of n instances, each every 200 ms, until stop is called, each to the
// next running node when one does not take it. send makes the beat of instance i and tells
// whether it was taken. stop waits for the beats that are on their way.
func (c *Cluster) Beating(n int, send func(m *Member, i int) bool) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	nodes := c.Running()
	for i := range n {
		wg.Go(func() {
			for at := i; ctx.Err() == nil; {
				for range nodes {
					if send(nodes[at%len(nodes)], i) {
						break
					}
					at++
				}
				select {
				case <-ctx.Done():
				case <-time.After(200 * time.Millisecond):
				}
			}
		})
	}
	return func() { cancel(); wg.Wait() }
}

// BeatAll beats one instance through all running nodes in turn, every 100 ms, until stop is
// called.
func (c *Cluster) BeatAll(service, ip string, port int) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	nodes := c.Running()
	wg.Go(func() {
		tick := time.NewTicker(100 * time.Millisecond)
		defer tick.Stop()
		for i := 0; ; i++ {
			for k := range nodes { // as clients do: the next node when one does not answer 200
				if a, err := nodes[(i+k)%len(nodes)].Beat(service, ip, port); err == nil && a.Status == http.StatusOK {
					break
				}
			}
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}

// Beat sends a light beat.
func (m *Member) Beat(service, ip string, port int) (Answer, error) {
	return m.Do(http.MethodPut, "/instance/beat", params(service, ip, port, nil))
}

// FullBeat sends a beat with the client's own copy of the instance, more being further
// fields of it, each after a comma. It tells whether the beat was taken.
func (m *Member) FullBeat(service, ip string, port int, more string) bool {
	beat := fmt.Sprintf(`{"ip":"%s","port":%d%s}`, ip, port, more)
	a, err := m.Do(http.MethodPut, "/instance/beat", "serviceName="+service+"&beat="+url.QueryEscape(beat))
	return err == nil && a.Status == http.StatusOK && strings.Contains(a.Body, `"code":10200`)
}
