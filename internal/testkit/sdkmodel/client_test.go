package sdkmodel

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// forSDKs runs a test in virtual time for each SDK, with the events that it expects of that one.
func forSDKs(t *testing.T, want map[*SDK]string, test func(t *testing.T, o Options, j *journal)) {
	for sdk, events := range want {
		t.Run(sdk.Name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				j := newJournal()
				test(t, Options{SDK: *sdk, Nodes: addrs, Observer: j}, j)
				j.expect(t, events)
			})
		})
	}
}

func TestStart_GivesUpOnSilentNodesAndGoesOnInTheBackground(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java:   "3s attempt, 6s attempt, 9s attempt, 12s attempt, 12.4s no configuration, 15s attempt, 16.4s ConfigQuery",
		&Go:     "3s attempt, 6s attempt, 9s attempt, 9.3s no configuration, 12s attempt, 13.3s ConfigQuery",
		&Python: "3s attempt, 6s attempt, 9s attempt, 9.3s no configuration, 12s attempt, 13.3s ConfigQuery",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		n.respond("ServerCheck", nil)
		o.Nodes = addrs[:1]
		c := StartConfigs(o)
		defer c.Close()
		if _, err := c.Read("g", "d"); errors.Is(err, ErrNotConnected) {
			j.note("no configuration")
		}
		n.responses.Clear()
		time.Sleep(4 * time.Second)
		if content, err := c.Read("g", "d"); content != "a=1" || err != nil {
			t.Errorf("read %q, %v", content, err)
		}
	})
}

func TestStart_ADeadNodeCostsOnlyPythonItsTimeout(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java:   "0s attempt, 0s Instance",
		&Go:     "0s attempt, 100ms Instance",
		&Python: "3s attempt, 3.1s Instance",
	}, func(t *testing.T, o Options, j *journal) {
		serve(t, addrs[1], j)
		c := StartNaming(o)
		defer c.Close()
		if err := c.Register("s", instance); err != nil {
			t.Error(err)
		}
	})
}

func TestReconnect_BacksOffWithEachRoundOfTheNodes(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "1s attempt, 1.1s attempt, 1.2s attempt, 1.3s attempt, 1.5s attempt",
		&Go:   "1.1s attempt, 1.1s attempt, 1.1s attempt, 1.1s attempt, 1.2s attempt, 1.3s attempt, 1.4s attempt, 1.6s attempt",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		c := StartNaming(o)
		t.Cleanup(c.Close)
		time.Sleep(time.Second)
		n.Stop()
		time.Sleep(650 * time.Millisecond)
	})
}

func TestReconnect_RedoesOnTheNextNodeInTheSDKsOrder(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java:   "3s Instance, 3s SubscribeService",
		&Go:     "1.2s SubscribeService, 1.2s list, 1.2s Instance",
		&Python: "30s Instance, 30s SubscribeService, 30s list",
	}, func(t *testing.T, o Options, j *journal) {
		first := serve(t, addrs[0], newJournal())
		serve(t, addrs[1], j)
		c := StartNaming(o)
		t.Cleanup(c.Close)
		if err := errors.Join(c.Register("s", instance), c.Subscribe("s")); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		j.drop("")
		first.Stop()
		time.Sleep(31 * time.Second)
		if node, _, ok := c.Settled(); node != 1 || !ok {
			t.Errorf("settled %v on node %d", ok, node)
		}
		j.drop("Check")
	})
}

func TestRequest_RetriesAnErrorResponseThenChecksTheConnection(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java:   "0s Instance, 0s Instance, 0s Instance, 0s Instance, 0s HealthCheck, 3s Instance",
		&Python: "100ms Instance, 100ms Instance, 100ms Instance, 100ms HealthCheck",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		n.respond("Instance", failure("ErrorResponse", 500))
		c := StartNaming(o)
		t.Cleanup(c.Close)
		if err := c.Register("s", instance); !errors.Is(err, light.ErrRefused) {
			t.Errorf("register: %v", err)
		}
		n.responses.Clear()
		time.Sleep(4 * time.Second)
	})
}

// The first two health checks are those of an idle connection.
func TestRequest_GoRedoesAfterATimeoutButNotAfterATypedFailure(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Go: "100ms Instance, 1.1s Instance, 5.1s HealthCheck, 10.1s HealthCheck, 11.2s HealthCheck, 11.2s Instance",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		n.respond("Instance", failure("InstanceResponse", 403))
		c := StartNaming(o)
		t.Cleanup(c.Close)
		if err := c.Register("s", instance); !errors.Is(err, light.ErrRefused) {
			t.Errorf("first call: %v", err)
		}
		time.Sleep(time.Second)
		n.respond("Instance", nil)
		time.AfterFunc(time.Second, n.responses.Clear)
		if err := c.Register("s", instance); !errors.Is(err, light.ErrTimeout) {
			t.Errorf("second call: %v", err)
		}
		time.Sleep(time.Second)
	})
}

func TestKeep_LeavesANodeThatStopsResponding(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "5s HealthCheck, 8s HealthCheck, 11s HealthCheck, 14s HealthCheck, 17s attempt",
		&Go:   "5.1s HealthCheck, 8.1s attempt, 13.2s HealthCheck",
	}, func(t *testing.T, o Options, j *journal) {
		serve(t, addrs[0], j).respond("HealthCheck", nil)
		serve(t, addrs[2], j)
		c := StartNaming(o)
		t.Cleanup(c.Close)
		time.Sleep(18 * time.Second)
		if node, _, ok := c.Settled(); node != 2 || !ok {
			t.Errorf("settled %v on node %d", ok, node)
		}
	})
}

func TestNodeOrder_AShuffledRoundHasEachNodeOnce(t *testing.T) {
	firsts := map[int]bool{}
	order := newNodeOrder(3, 1, true)
	for range 20 {
		round := []int{order.take(), order.take(), order.take()}
		firsts[round[0]] = true
		if slices.Sort(round); !slices.Equal(round, []int{0, 1, 2}) {
			t.Fatalf("a round of %v", round)
		}
	}
	if len(firsts) != 3 {
		t.Errorf("rounds began only with %v", firsts)
	}
}
