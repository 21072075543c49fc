package grpcapi_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// After a reconnect the Java SDK discards the response to its subscription and does not poll.
func TestPush_OneFollowsEverySubscription(t *testing.T) {
	for service, want := range map[string][]string{"filled": {"10.0.0.1"}, "empty": nil, "unknown": nil} {
		t.Run(service, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				w := startVirtual(t, nil)
				w.changed(key("filled"), put("10.0.0.1", 1))
				w.changed(key("empty"), func(*registry.Draft) {})
				c := w.dial()
				for range 2 { // the second subscription repeats the first
					c.Subscribe(service, "")
					time.Sleep(time.Second)
					if n := len(c.Pushes); n != 1 {
						t.Fatalf("%d pushes within a second of the subscription, want 1", n)
					}
					c.Told(service, want...)
					expectNoPush(t, c)
				}
			})
		})
	}
}

func TestPush_NoneFollowsASubscriptionThatEnded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := startVirtual(t, nil).dial()
		c.Subscribe("orders", "")
		c.Unsubscribe("orders", "")
		expectNoPush(t, c)
	})
}

func TestPush_TheOneAfterASubscriptionIsNeitherARetryNorAChange(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		metrics := prometheus.NewRegistry()
		w := startVirtual(t, func(o *grpcapi.Options) { o.Metrics = metrics })
		c := w.dial()
		c.Subscribe("orders", "")
		c.Told("orders")
		expectNoPush(t, c)
		if retries, changes := pushCounts(t, metrics); retries != 0 || changes != 0 {
			t.Errorf("%d retries and %d timed changes, want none", retries, changes)
		}

		c.Deaf(true)
		c.Subscribe("orders", "")
		c.Told("orders")
		c.Told("orders")
		if retries, _ := pushCounts(t, metrics); retries != 1 {
			t.Errorf("%d retries after a push without acknowledgement, want 1", retries)
		}
	})
}

func expectNoPush(t *testing.T, c *grpcclient.Client) {
	t.Helper()
	time.Sleep(10 * time.Second)
	if len(c.Pushes) > 0 {
		t.Errorf("unexpected push: %s", (<-c.Pushes).Body)
	}
}

// pushCounts reads the retry counter and the number of samples of the push latency.
func pushCounts(t *testing.T, metrics prometheus.Gatherer) (retries, changes int) {
	t.Helper()
	families, err := metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		switch f.GetName() {
		case "rollcall_grpc_push_retries_total":
			retries = int(f.Metric[0].GetCounter().GetValue())
		case "rollcall_grpc_commit_to_sent_seconds":
			changes = int(f.Metric[0].GetHistogram().GetSampleCount())
		}
	}
	return retries, changes
}
