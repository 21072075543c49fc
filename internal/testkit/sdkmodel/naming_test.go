package sdkmodel

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// startRegistered returns a client that has registered and subscribed, after one second and with an empty journal.
func startRegistered(t *testing.T, o Options, j *journal) *Naming {
	c := StartNaming(o)
	t.Cleanup(c.Close)
	if err := errors.Join(c.Register("s", instance), c.Subscribe("s")); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Second - time.Since(j.began))
	j.drop("")
	return c
}

func TestLists_OnlyJavaTakesOneThatIsNotNewer(t *testing.T) {
	forSDKs(t, map[*SDK]string{&Java: "1s list, 2s list, 3s list, 4s list", &Go: "1s list, 4s list", &Python: "1s list, 4s list"},
		func(t *testing.T, o Options, j *journal) {
			n := serve(t, addrs[0], j)
			startRegistered(t, o, j)
			now := time.Now().UnixMilli()
			for _, stamp := range []int64{now, now, now - 1, now + 1} {
				n.push("NotifySubscriber", fmt.Sprintf(`{"serviceName":"s","serviceInfo":{"hosts":[{"metadata":{"lastRefTime":"1"}}],"lastRefTime":%d}}`, stamp))
				time.Sleep(time.Second)
			}
			j.drop("Response", "Check")
		})
}

func TestLists_OnlyJavaTakesOneWithoutHosts(t *testing.T) {
	forSDKs(t, map[*SDK]string{&Java: "1s list, 2s list, 3s list", &Go: "2s list", &Python: "2s list"}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		startRegistered(t, o, j)
		for _, hosts := range []string{"", `{"healthy":false}`, ""} {
			n.push("NotifySubscriber", fmt.Sprintf(`{"serviceName":"s","serviceInfo":{"hosts":[%s],"lastRefTime":%d}}`, hosts, time.Now().UnixMilli()))
			time.Sleep(time.Second)
		}
		j.drop("Response", "Check")
	})
}

func TestSubscribe_ALookupSubscribesAgainBeforeTheRedo(t *testing.T) {
	forSDKs(t, map[*SDK]string{&Java: "2s SubscribeService, 2s list", &Python: "2s SubscribeService, 2s list"}, func(t *testing.T, o Options, j *journal) {
		first := serve(t, addrs[0], j)
		serve(t, addrs[1], j)
		c := startRegistered(t, o, j)
		err := c.Subscribe("s")
		first.Stop()
		time.Sleep(time.Second)
		if err = errors.Join(err, c.Subscribe("s"), c.Subscribe("s")); err != nil {
			t.Error(err)
		}
	})
}

func TestDeregister_OnlyGoDoesNotRepeatAFailure(t *testing.T) {
	forSDKs(t, map[*SDK]string{&Java: "1s Deregister, 3s Deregister", &Go: "1s Deregister", &Python: "1s Deregister, 30s Deregister"},
		func(t *testing.T, o Options, j *journal) {
			n := serve(t, addrs[0], j)
			c := startRegistered(t, o, j)
			n.respond("Instance", failure("InstanceResponse", 500))
			if c.Deregister("s", instance) == nil {
				t.Error("no error")
			}
			n.responses.Clear()
			time.Sleep(70 * time.Second)
			j.drop("Check")
		})
}

func TestDeregister_NothingOfTheInstanceReachesTheNextNode(t *testing.T) {
	want := map[*SDK]string{&Java: "3s SubscribeService", &Go: "1.1s SubscribeService", &Python: "30s SubscribeService"}
	for _, fails := range []bool{false, true} {
		forSDKs(t, want, func(t *testing.T, o Options, j *journal) {
			first := serve(t, addrs[0], j)
			serve(t, addrs[1], j)
			c := startRegistered(t, o, j)
			if fails {
				first.respond("Instance", failure("InstanceResponse", 500))
			}
			if err := c.Deregister("s", instance); (err != nil) != fails {
				t.Error(err)
			}
			j.drop("")
			first.Stop()
			time.Sleep(70 * time.Second)
			j.drop("Check", "list")
		})
	}
}

// The node at 127.0.0.3 starts only after half a second.
func TestMove_AsEachSDKDoes(t *testing.T) {
	for _, c := range []struct {
		sdk          SDK
		target, want string
		node         int
	}{
		{Java, "", "1s ConnectResetResponse, 3s Instance", 1},
		{Java, "127.0.0.4", "1s ConnectResetResponse, 3s Instance", 3},
		{Java, "127.0.0.3", "1s ConnectResetResponse, 3s Instance", 1},
		{Go, "", "1s ConnectResetResponse, 1s Instance", 0},
		{Go, "127.0.0.9", "1.1s Instance, 1s ConnectResetResponse", 1},
		{Go, "127.0.0.3", "1.601s Instance, 1s ConnectResetResponse", 2},
		{Python, "127.0.0.4", "", 0},
	} {
		t.Run(c.sdk.Name+" to "+c.target, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				j := newJournal()
				o := Options{SDK: c.sdk, Nodes: []string{"127.0.0.1:1", "127.0.0.2:2", "127.0.0.3:3", "127.0.0.4:4"}}
				n := serve(t, o.Nodes[0], j)
				serve(t, o.Nodes[1], j)
				serve(t, o.Nodes[3], j)
				client := startRegistered(t, o, j)
				n.push("ConnectReset", fmt.Sprintf(`{"serverIp":%q,"serverPort":"9"}`, c.target))
				time.Sleep(500*time.Millisecond + time.Microsecond)
				serve(t, o.Nodes[2], j)
				time.Sleep(3 * time.Second)
				if node, _, ok := client.Settled(); node != c.node || !ok {
					t.Errorf("settled %v on node %d", ok, node)
				}
				j.drop("Check", "Subscribe")
				slices.Sort(j.events) // the acknowledgement and the redo race
				j.expect(t, c.want)
			})
		})
	}
}

func TestPush_ADetectionIsAcknowledgedAndDelaysOnlyJavasCheck(t *testing.T) {
	forSDKs(t, map[*SDK]string{
		&Java: "1s ClientDetectionResponse, 10s HealthCheck",
		&Go:   "1s ClientDetectionResponse, 5.1s HealthCheck, 10.1s HealthCheck",
	}, func(t *testing.T, o Options, j *journal) {
		n := serve(t, addrs[0], j)
		startRegistered(t, o, j)
		n.push("ClientDetection", "{}")
		time.Sleep(10 * time.Second)
	})
}

// The node falls silent after a response, and a call is left without one. Both times vary.
func TestKeep_IsBackFromASilentNodeWithinTheSumOfItsTimers(t *testing.T) {
	for sdk, bound := range map[*SDK]time.Duration{&Java: 25 * time.Second, &Go: 13100 * time.Millisecond, &Python: 43100 * time.Millisecond} {
		var worst time.Duration
		for phase := 200 * time.Millisecond; phase < 30*time.Second; phase += 1250 * time.Millisecond {
			memnet.Test(t, func(t *testing.T) {
				j := newJournal()
				n := serve(t, addrs[0], j)
				serve(t, addrs[1], j)
				c := startRegistered(t, Options{SDK: *sdk, Nodes: addrs}, j)
				time.Sleep(phase + 4*time.Second)
				if err := c.Register("s", instance); err != nil {
					t.Fatal(err)
				}
				silent := time.Now()
				n.respond("HealthCheck", nil)
				n.respond("Instance", nil)
				time.Sleep(phase / 3)
				_ = c.Register("s", instance) // fails unless the client has left
				time.Sleep(time.Minute)
				node, since, ok := c.Settled()
				if worst = max(worst, since.Sub(silent)); node != 1 || !ok {
					t.Errorf("%s settled %v on node %d", sdk.Name, ok, node)
				}
			})
		}
		if worst > bound || worst < bound*3/4 {
			t.Errorf("%s took %s at worst, want nearly %s", sdk.Name, worst, bound)
		}
	}
}

func TestSettled_GoLeavesARefusedRedoToANodeThatGoesOnTrying(t *testing.T) {
	for message, want := range map[string]bool{"disk is nearly full; this node goes on trying while the connection lives": true, "no permission": false} {
		forSDKs(t, map[*SDK]string{&Go: "1.1s Instance"}, func(t *testing.T, o Options, j *journal) {
			first := serve(t, addrs[0], j)
			refusal := fmt.Appendf(nil, `{"resultCode":500,"errorCode":500,"message":%q}`, message)
			serve(t, addrs[1], j).respond("Instance", &payload.Payload{Type: "InstanceResponse", Body: refusal})
			c := startRegistered(t, o, j)
			first.Stop()
			time.Sleep(time.Minute)
			if _, _, settled := c.Settled(); settled != want {
				t.Errorf("after %q it is settled: %t", message, settled)
			}
			j.drop("Check", "list", "Subscribe")
		})
	}
}
