package proofs

import (
	"context"
	"slices"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

func grpcOverFollower(k *grpcTrial) {
	a, b, follower := k.pair()
	service := k.name("follower")
	h := grpcMark(grpcHost(1), "text", "ä=1&b c")
	h.Weight = 2.5
	h.Cluster = "c1"
	k.register(a, service, h)
	got, err := grpcListAt(k.ctx, follower, service)
	must(k.t, err)
	if grpcAddresses(got...) != grpcAddresses(h) {
		k.t.Fatalf("the node that answered has %s", grpcAddresses(got...))
	}
	k.lists(service, h)
	got = k.query(b, service)
	if len(got) != 1 || !grpcSameHost(got[0], h) {
		k.t.Fatalf("the other client has %+v, want %+v", got, h)
	}
	k.deregister(a, service, h)
	k.lists(service)
}

// grpcSameHost says whether two instances are equal in all that a client registers. Clients may add to metadata.
func grpcSameHost(got, want agent.Host) bool {
	for key, value := range want.Metadata {
		if got.Metadata[key] != value {
			return false
		}
	}
	return got.IP == want.IP && got.Port == want.Port && got.Weight == want.Weight && got.Cluster == want.Cluster &&
		got.Healthy == want.Healthy && got.Ephemeral == want.Ephemeral
}

func grpcReplaced(k *grpcTrial) {
	a := k.open(k.cluster.Nodes...)
	service := k.name("replaced")
	for _, h := range grpcHosts(3) {
		k.register(a, service, h)
		k.lists(service, h)
	}
	// What is named does not matter: all that this client has in the service goes.
	k.deregister(a, service, grpcHost(1))
	k.lists(service)
}

func grpcBatches(k *grpcTrial) {
	a := k.open(k.cluster.Nodes...)
	service := k.name("batch")
	three := grpcHosts(3)
	two := three[:2]
	k.batch(a, service, three...)
	k.lists(service, three...)
	if k.agent.Has("unbatch") {
		must(k.t, a.Unbatch(k.ctx, defaultGroup, service, three[2]))
		k.lists(service, two...)
		must(k.t, a.Unbatch(k.ctx, defaultGroup, service, two...))
	} else {
		k.batch(a, service, two...)
		k.lists(service, two...)
		k.deregister(a, service, two[0])
	}
	k.lists(service)
}

func grpcListed(k *grpcTrial) {
	a, b, follower := k.pair()
	group := "group-" + k.sdk
	want := []string{"svc-1", "svc-2", "svc-3"}
	for _, service := range want {
		_, err := a.Register(k.ctx, group, service, grpcHost(1))
		must(k.t, err)
	}
	k.until(grpcSeenWithin, func(context.Context) error { return k.next(follower).CatchUp() })
	var got []string
	for page, size := range []int{2, 1} {
		names, count, err := b.List(k.ctx, "public", group, page+1, 2)
		must(k.t, err)
		if count != len(want) || len(names) != size {
			k.t.Fatalf("page %d has %v of %d", page+1, names, count)
		}
		got = append(got, names...)
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		k.t.Fatalf("services %v, want %v", got, want)
	}
}

func grpcNamespaces(k *grpcTrial) {
	blank := k.openIn(k.agent, "", k.cluster.Nodes...)
	public := k.openIn(k.agent, "public", k.cluster.Nodes...)
	other := k.openIn(k.agent, "other", k.cluster.Nodes...)
	service := k.name("namespace")
	h := grpcHost(1)
	k.register(blank, service, h)
	k.lists(service, h) // asks without a namespace
	if got := k.query(public, service); grpcAddresses(got...) != grpcAddresses(h) {
		k.t.Fatalf("public has %s", grpcAddresses(got...))
	}
	if got := k.query(other, service); len(got) != 0 {
		k.t.Fatalf("another namespace has %s", grpcAddresses(got...))
	}
	for _, namespace := range []string{"", "public"} {
		names, _, err := blank.List(k.ctx, namespace, defaultGroup, 1, 1000)
		must(k.t, err)
		if !slices.Contains(names, service) {
			k.t.Fatalf("namespace %q has the services %v", namespace, names)
		}
	}
}

// grpcTLS has a client with TLS and one without see each other through the same port.
func grpcTLS(k *grpcTrial) {
	at := k.cluster.Nodes[0]
	service := k.name("tls")
	plain := k.open(at)
	tlsProvideFiles(k.t, k.sdk, k.agent.Dir(), k.certificates)
	encrypted, err := k.agent.OpenTLS(k.ctx, "tls", at.HTTP, agent.Account{})
	must(k.t, err)
	hosts := grpcHosts(2)
	var feeds []*agent.Feed
	for i, c := range []*agent.Client{plain, encrypted} {
		feeds = append(feeds, k.subscribe(c, service))
		k.register(c, service, hosts[i])
		wantTLS := c == encrypted
		if got := k.connectionOf(at, service, hosts[i]); got.TLS != wantTLS {
			k.t.Fatalf("client %d has the connection %+v", i+1, got)
		}
	}
	for _, feed := range feeds {
		k.await(grpcScenarioTimeout, feed, 0, grpcIsList(hosts...))
	}
}

// grpcUnderstood checks the nodes' side of all that the clients have sent so far.
func grpcUnderstood(o *grpcObserver) {
	for _, series := range []string{`rollcall_grpc_calls_total{outcome="unknown_type"`, "rollcall_grpc_panics_total"} {
		if n := o.metric(series, o.cluster.Nodes...); n > 0 {
			o.t.Errorf("%s is %d", series, n)
		}
	}
}
