package proofs

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

func grpcPersistent(k *grpcTrial) {
	a, b, _ := k.pair()
	service := k.name("persistent")
	h := grpcHost(1)
	h.Ephemeral = false
	k.register(a, service, h)
	k.lists(service, h)
	k.close(a)
	k.stays(service, h)
	if got := k.query(b, service); len(got) != 1 || got[0].Ephemeral {
		k.t.Fatalf("the other client has %+v", got)
	}
	k.deregister(b, service, h)
	k.lists(service)
}

// grpcSharedKey has two clients publish one address. Whichever leaves, the instance of the other stays.
func grpcSharedKey(k *grpcTrial) {
	service := k.name("shared")
	h := grpcHost(1)
	for _, round := range []struct{ leaves, stays string }{{"b", "a"}, {"a", "b"}} {
		a, b, _ := k.pair()
		named := map[string]*agent.Client{"a": a, "b": b}
		k.register(a, service, grpcMark(h, "of", "a"))
		k.register(b, service, grpcMark(h, "of", "b"))
		k.lists(service, h)
		k.close(named[round.leaves])
		k.stays(service, h)
		k.until(grpcSeenWithin, func(ctx context.Context) error {
			got, err := grpcListAt(ctx, k.cluster.Nodes[0], service)
			if err == nil && grpcMarked(got, "of", round.stays) != 1 {
				return fmt.Errorf("want what %s registered, got %+v", round.stays, got)
			}
			return err
		})
		k.close(named[round.stays])
		k.lists(service)
	}
}

// grpcMixedKey has a gRPC and an HTTP client publish one address. The instance is there as long as one of them keeps
// it, and a deregistration removes it for both.
func grpcMixedKey(k *grpcTrial) {
	a, b, follower := k.pair()
	service := k.name("mixed")
	h := grpcHost(1)
	k.registerByHTTP(follower, service, h)
	k.register(a, service, h)
	k.lists(service, h)
	k.close(a)
	k.stays(service, h)
	k.register(b, service, h)
	k.deregisterByHTTP(follower, service, h)
	k.lists(service)
	k.stays(service)
}

// grpcKilled kills a program that registered one instance and a batch of two.
func grpcKilled(k *grpcTrial) {
	victim := startSDK(k.t, k.sdk)
	grpcRideOutElections(victim, k.cluster)
	a := k.openIn(victim, "", k.cluster.Nodes...)
	b := k.open(k.cluster.Nodes...)
	one := k.name("killed-one")
	two := k.name("killed-two")
	k.register(a, one, grpcHost(1))
	k.batch(a, two, grpcHost(2), grpcHost(3))
	feed := k.subscribe(b, one)
	k.lists(two, grpcHost(2), grpcHost(3))
	k.await(grpcScenarioTimeout, feed, 0, grpcIsList(grpcHost(1)))

	before := feed.Len()
	start := time.Now()
	victim.Kill()
	k.lists(one)
	k.lists(two)
	gone := time.Since(start)
	told := time.UnixMicro(k.await(grpcSeenWithin, feed, before, grpcIsList()).Began).Sub(start)
	k.t.Logf("%s: all nodes list nothing after %d ms, another client is told after %d ms", k.sdk, gone.Milliseconds(), told.Milliseconds())
}

// grpcPermanentError checks that what can never succeed is answered so that a client gives up.
func grpcPermanentError(k *grpcTrial) {
	const (
		refused     = `rollcall_grpc_calls_total{outcome="refused",type="InstanceRequest"}`
		callTimeout = 3 * time.Second // after which SDKs repeat a request themselves
		javaRedo    = 3 * time.Second // Java asks again with each round of its redo
		watchFor    = 3 * time.Second
	)
	a, _, follower := k.pair()
	service := k.name("permanent")
	persistent := grpcHost(1)
	persistent.Ephemeral = false
	k.registerByHTTP(follower, service, persistent)
	k.lists(service, persistent)

	// One SDK at a time, since the nodes do not say whom they refused.
	k.refusing.Lock()
	defer k.refusing.Unlock()
	before := k.metric(refused, k.cluster.Nodes...)
	called := time.Now()
	if a.Once(k.ctx, "register", defaultGroup, service, grpcHost(1)) == nil {
		k.t.Fatal("an ephemeral instance was registered over a persistent one")
	}
	most := 1 + int(time.Since(called)/callTimeout)
	time.Sleep(watchFor)
	asked := k.metric(refused, k.cluster.Nodes...) - before
	if strings.HasPrefix(k.sdk, "java") {
		most += int(time.Since(called)/javaRedo) + 1
	}
	k.t.Logf("%s: %d requests within %s", k.sdk, asked, watchFor)
	if asked < 1 || asked > most {
		k.t.Fatalf("%d requests, want 1 to %d", asked, most)
	}
	k.close(a)
}
