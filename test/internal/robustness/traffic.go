//go:build linux

package robustness

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/linear"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
)

const (
	// requestPause is between two requests of one client, and statusPause between two looks at a node.
	requestPause = 40 * time.Millisecond
	statusPause  = 400 * time.Millisecond
	// swapPause is between two attempts of one client to replace the configuration.
	swapPause = 100 * time.Millisecond
)

// traffic is what runs beside the schedule, for each node: a watcher, a monitor of its cluster id,
// and in a busy cluster a client.
type traffic struct {
	client   *client
	nodes    []*nodes.Node
	watchers []*watcher

	// gate is held for reading during each request of a client.
	gate sync.RWMutex
	// avoided holds the nodes that clients and watchers keep away from.
	avoided sync.Map

	cancel context.CancelFunc
	group  sync.WaitGroup
}

func (t *traffic) start(ctx context.Context, seed uint64, busy bool) {
	ctx, t.cancel = context.WithCancel(ctx)
	for i, n := range t.nodes {
		w := &watcher{name: "watcher of " + n.ID, recorder: t.client.recorder, state: judge.State{}}
		t.watchers = append(t.watchers, w)
		next := i
		t.repeat(ctx, requestPause, func() {
			if n := t.nodes[next%len(t.nodes)]; !t.avoids(n) {
				w.follow(ctx, n)
			}
			next++
		})
		last := ""
		t.repeat(ctx, statusPause, func() { last = t.monitor(ctx, n, last) })
		if busy {
			random := rand.New(rand.NewPCG(seed, uint64(i)))
			t.repeat(ctx, requestPause, func() { t.request(ctx, n, random) })
			t.repeat(ctx, swapPause, func() { t.swap(ctx, n) })
		}
	}
}

func (t *traffic) repeat(ctx context.Context, pause time.Duration, f func()) {
	t.group.Go(func() {
		for ctx.Err() == nil {
			f()
			select {
			case <-ctx.Done():
			case <-time.After(pause):
			}
		}
	})
}

func (t *traffic) stop() {
	if t.cancel != nil {
		t.cancel()
	}
	t.group.Wait()
}

// hold waits for the requests in flight, and holds new ones back until release.
func (t *traffic) hold() (release func()) {
	t.gate.Lock()
	return t.gate.Unlock
}

func (t *traffic) avoids(n *nodes.Node) bool {
	_, found := t.avoided.Load(n)
	return found
}

func (t *traffic) request(ctx context.Context, n *nodes.Node, random *rand.Rand) {
	t.gate.RLock()
	defer t.gate.RUnlock()
	if t.avoids(n) {
		return
	}
	service := sharedServices[random.IntN(len(sharedServices))]
	switch dice := random.IntN(20); {
	case dice < 5:
		t.client.addEntry(ctx, n)
	case dice < 10:
		t.client.useShared(ctx, n, linear.Register, service)
	case dice < 11:
		t.client.useShared(ctx, n, linear.Deregister, service)
	default:
		t.client.useShared(ctx, n, linear.Read, service)
	}
}

func (t *traffic) swap(ctx context.Context, n *nodes.Node) {
	t.gate.RLock()
	defer t.gate.RUnlock()
	if !t.avoids(n) {
		t.client.swapConfig(ctx, n)
	}
}

// monitor records a sighting if the node serves under another id than last, and returns that id.
func (t *traffic) monitor(ctx context.Context, n *nodes.Node, last string) string {
	s, err := status(ctx, n)
	if err != nil || s.ClusterID == "" || s.ClusterID == last || !serves(ctx, n) {
		return last
	}
	t.client.note("%s serves cluster %s", n.ID, s.ClusterID)
	t.client.update(func(r *judge.Record) {
		r.Sightings = append(r.Sightings, judge.Sighting{Node: n.ID, Cluster: s.ClusterID, At: t.client.now()})
	})
	return s.ClusterID
}

// serves asks as a client does, which never looks at /readyz.
func serves(ctx context.Context, n *nodes.Node) bool {
	return list(ctx, n, sharedServices[0], false, judge.State{}) == nil
}

func status(ctx context.Context, n *nodes.Node) (s apiv1.Status, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	err = n.Get(ctx, "/status", &s)
	return s, err
}
