package notify

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestSubscriberQuery_MatchesParts(t *testing.T) {
	k := registry.NewServiceKey("public", "blue", "orders")
	for _, row := range []struct {
		q    SubscriberQuery
		want bool
	}{
		{SubscriberQuery{Namespace: "public", Group: "blue", Name: "orders"}, true},
		{SubscriberQuery{Namespace: "public", Group: "lu", Name: "der"}, true},
		{SubscriberQuery{Namespace: "public", Group: "", Name: ""}, true},
		{SubscriberQuery{Namespace: "other", Group: "blue", Name: "orders"}, false},
		{SubscriberQuery{Namespace: "public", Group: "red", Name: "orders"}, false},
		{SubscriberQuery{Namespace: "public", Group: "blue", Name: "ordersx"}, false},
		{SubscriberQuery{AllNamespaces: true}, true},
		{SubscriberQuery{Namespace: "other", AllNamespaces: true, Name: "der"}, true},
		{SubscriberQuery{AllNamespaces: true, Name: "x"}, false},
	} {
		if got := row.q.Matches(k); got != row.want {
			t.Errorf("%+v matches %s: %t", row.q, k, got)
		}
	}
}

func TestSubscriber_CompareOrdersByServiceThenAddress(t *testing.T) {
	at := func(name, addr, agent, clusters string) Subscriber {
		return Subscriber{Service: registry.NewServiceKey("", "", name), Addr: netip.MustParseAddrPort(addr), Agent: agent, Clusters: clusters}
	}
	want := []Subscriber{
		at("a", "10.0.0.2:9", "x", ""), at("b", "10.0.0.1:1", "x", ""), at("b", "10.0.0.1:2", "x", ""),
		at("b", "10.0.0.1:2", "x", "c1"), at("b", "10.0.0.1:2", "y", ""), at("b", "[::1]:1", "x", ""),
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, Subscriber.Compare)
	if !slices.Equal(got, want) {
		t.Errorf("%v", got)
	}
}
