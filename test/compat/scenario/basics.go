package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// scenario is something that must hold for a kind of client.
type scenario struct {
	name  string
	needs string // what the client must be able to do
	run   func(context.Context, *kit) error
}

// quiet are the scenarios that leave the nodes alone, in the order in which each kind
// runs them.
var quiet = []scenario{
	{"registered over a follower, read over another node", "", overFollower},
	{"a second registration replaces the first", "", replaced},
	{"a batch of three, two, none", "batch", batches},
	{"pushes for changes by others", "", pushed},
	{"pushes of a burst end with the last list", "", burst},
	{"pushes under a Dubbo name, to a subscriber that other nodes show", "", dubboName},
	{"no pushes after unsubscribing", "", unsubscribed},
	{"services are listed in pages", "", listed},
	{"namespaces \"\" and public are one", "", namespaces},
	{"a persistent instance outlives its client", "", persistent},
	{"one key of two clients", "", sharedKey},
	{"one key of a gRPC and an HTTP client", "", mixedKey},
	{"a client killed", "", killed},
	{"a permanent error is asked once", "", permanentError},
	{"TLS and plain text on one port", "", secure},
	{"a fuzzy watch", "fuzzy", fuzzyWatch},
}

func overFollower(ctx context.Context, k *kit) error {
	a, b, at, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service, h := k.name("follower"), with(instance(1), "text", "ä=1&b c")
	h.Weight, h.Cluster = 2.5, "c1"
	if _, err := a.Register(ctx, group, service, h); err != nil {
		return err
	}
	if got, err := instances(ctx, at, service); err != nil || addresses(got) != addresses([]agent.Host{h}) {
		return fmt.Errorf("the node that answered has %s, %v", addresses(got), err)
	}
	if _, err := k.lists(ctx, seenWithin, service, h); err != nil {
		return err
	}
	got, err := b.Query(ctx, group, service)
	if err != nil {
		return err
	}
	if len(got) != 1 || !same(got[0], h) {
		return fmt.Errorf("the other client has %+v, want %+v", got, h)
	}
	if err := a.Deregister(ctx, group, service, h); err != nil {
		return err
	}
	_, err = k.lists(ctx, seenWithin, service)
	return err
}

// same says whether two instances are equal in all that a client registers. Clients may
// add to metadata.
func same(got, want agent.Host) bool {
	for key, value := range want.Metadata {
		if got.Metadata[key] != value {
			return false
		}
	}
	return got.IP == want.IP && got.Port == want.Port && got.Weight == want.Weight && got.Cluster == want.Cluster &&
		got.Healthy == want.Healthy && got.Ephemeral == want.Ephemeral
}

func replaced(ctx context.Context, k *kit) error {
	a, err := k.open(ctx, k.cluster.Nodes...)
	if err != nil {
		return err
	}
	service := k.name("replaced")
	for n := 1; n <= 3; n++ {
		if _, err := a.Register(ctx, group, service, instance(n)); err != nil {
			return err
		}
		if _, err := k.lists(ctx, seenWithin, service, instance(n)); err != nil {
			return err
		}
	}
	// What is named does not matter: all that this client has in the service goes.
	if err := a.Deregister(ctx, group, service, instance(1)); err != nil {
		return err
	}
	_, err = k.lists(ctx, seenWithin, service)
	return err
}

func batches(ctx context.Context, k *kit) error {
	a, err := k.open(ctx, k.cluster.Nodes...)
	if err != nil {
		return err
	}
	service, three := k.name("batch"), []agent.Host{instance(1), instance(2), instance(3)}
	if err := a.Batch(ctx, group, service, three...); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, three...); err != nil {
		return err
	}
	two := func() error { return a.Batch(ctx, group, service, three[:2]...) }
	none := func() error { return a.Deregister(ctx, group, service, three[0]) }
	if k.agent.Has("unbatch") {
		two = func() error { return a.Unbatch(ctx, group, service, three[2]) }
		none = func() error { return a.Unbatch(ctx, group, service, three[:2]...) }
	}
	if err := two(); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, three[:2]...); err != nil {
		return err
	}
	if err := none(); err != nil {
		return err
	}
	_, err = k.lists(ctx, seenWithin, service)
	return err
}

func listed(ctx context.Context, k *kit) error {
	a, b, _, other, err := k.pair(ctx)
	if err != nil {
		return err
	}
	own := "group-" + k.kind
	want := []string{"svc-1", "svc-2", "svc-3"}
	for _, name := range want {
		if _, err := a.Register(ctx, own, name, instance(1)); err != nil {
			return err
		}
	}
	if err := eventually(ctx, seenWithin, other.CatchUp); err != nil {
		return err
	}
	var got []string
	for page, size := range []int{2, 1} {
		names, count, err := b.List(ctx, "public", own, page+1, 2)
		if err != nil || count != len(want) || len(names) != size {
			return fmt.Errorf("page %d: %v of %d, %v", page+1, names, count, err)
		}
		got = append(got, names...)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		return fmt.Errorf("services %v, want %v", got, want)
	}
	return nil
}

func namespaces(ctx context.Context, k *kit) error {
	blank, err := k.openIn(ctx, k.agent, "", k.cluster.Nodes...)
	if err != nil {
		return err
	}
	public, err := k.openIn(ctx, k.agent, "public", k.cluster.Nodes...)
	if err != nil {
		return err
	}
	other, err := k.openIn(ctx, k.agent, "other", k.cluster.Nodes...)
	if err != nil {
		return err
	}
	service, h := k.name("namespace"), instance(1)
	if _, err := blank.Register(ctx, group, service, h); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, h); err != nil { // asks without a namespace
		return err
	}
	if got, err := public.Query(ctx, group, service); err != nil || addresses(got) != addresses([]agent.Host{h}) {
		return fmt.Errorf("in public: %s, %v", addresses(got), err)
	}
	if got, err := other.Query(ctx, group, service); err != nil || len(got) != 0 {
		return fmt.Errorf("in another namespace: %s, %v", addresses(got), err)
	}
	for _, in := range []string{"", "public"} {
		names, _, err := blank.List(ctx, in, group, 1, 1000)
		if err != nil || !slices.Contains(names, service) {
			return fmt.Errorf("services of namespace %q: %s, %v", in, strings.Join(names, " "), err)
		}
	}
	return nil
}
