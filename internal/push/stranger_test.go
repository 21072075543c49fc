package push

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/rollcall-io/rollcall/internal/push/udp"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// A client that names somebody else's address must not make a node flood it: each cluster
// list is a subscription of its own, and each change goes to all.
func TestPusher_NamedAddressIsNotFlooded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		began := time.Now()
		w := newWorld(t, nil)
		w.padding.Store(20_000) // noise, which does not shrink
		victim, asker := newClient(t, "127.0.7.7"), newClient(t, "127.0.8.8")
		const subscriptions = 100
		for i := range subscriptions {
			victim.subscribe(w, key("fat"), func(s *notify.Subscriber) { s.Clusters, s.Named = fmt.Sprint(i), true })
		}
		asker.subscribe(w, key("fat"), nil)
		for i := range 3 {
			w.put(key("fat"), "10.0.0.1", 80+i)
			asker.ack(asker.receive(), `"%d"`)
		}
		// Changes that come while one is being told are merged: only the first is sure to meet
		// every subscription on its own.
		wait.Until(t, "most packets are dropped", func() bool {
			return testutil.ToFloat64(w.pusher.metrics.dropStranger) >= subscriptions-udp.StrangerBurst/10_000
		})
		n, took := testutil.ToFloat64(w.pusher.metrics.sent), time.Since(began)
		if n > (udp.StrangerBurst+udp.StrangerRate*took.Seconds())/10_000+4 {
			t.Errorf("%v packets were sent in %s", n, took)
		}
	})
}

// Who acknowledges is sent all there is, from whatever address the query came.
func TestPusher_NamedAddressThatAcknowledgesIsSentAll(t *testing.T) {
	w := newWorld(t, nil)
	w.padding.Store(20_000)
	c := newClient(t, "127.0.0.1")
	c.subscribe(w, key("fat"), func(s *notify.Subscriber) { s.Named = true })
	for i := range 2 * udp.StrangerBurst / 20_000 {
		w.put(key("fat"), "10.0.0.1", 80+i)
		c.ack(c.receive(), `"%d"`)
		wait.Until(t, "the acknowledgement has come", func() bool { return testutil.ToFloat64(w.pusher.metrics.acked) == float64(i+1) })
	}
}
