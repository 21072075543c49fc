package requests

import (
	"context"
	"net"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/server"
)

// TestDNS_EveryNodeAnswersAlsoAfterARestartAndAlone asks with the resolver of the standard library.
func TestDNS_EveryNodeAnswersAlsoAfterARestartAndAlone(t *testing.T) {
	addrs := map[string]string{}
	c := cluster.StartCalm(t, 3, func(o *server.Options) {
		o.DNS.Addr = freeport.FreeAddress(t)
		addrs[o.NodeID] = o.DNS.Addr
	})
	resolves := func(m *cluster.Member) {
		t.Helper()
		resolver := net.Resolver{PreferGo: true, Dial: func(_ context.Context, network, _ string) (net.Conn, error) {
			return net.Dial(network, addrs[m.ID])
		}}
		c.Until("the instance in DNS on "+m.ID, func() bool {
			_, records, _ := resolver.LookupSRV(t.Context(), "orders", "tcp", "default_group.public.rollcall.")
			borrowed, _ := resolver.LookupHost(t.Context(), "tax.default_group.public.rollcall.")
			if !slices.Equal(borrowed, []string{"10.0.0.2"}) || len(records) != 1 || records[0].Port != 8080 {
				return false
			}
			hosts, _ := resolver.LookupHost(t.Context(), records[0].Target)
			return slices.Equal(hosts, []string{"10.0.0.1"})
		})
	}
	first := c.Members()[0]
	first.MustRegister("Orders", "10.0.0.1", 8080, cluster.Timeouts(5000, 600_000, 900_000))
	for _, name := range []string{"tax", "ORDERS"} { // the second must not make the own name ambiguous
		first.MustRegister(name, "10.0.0.2", 80, cluster.Timeouts(5000, 600_000, 900_000), "namespaceId=dev")
	}
	c.Until("the fallback", func() bool {
		_, err := first.Node.Raft().Propose(t.Context(), fallback.Rule{Scope: fallback.Scope{Namespace: "public"}, Sources: []fallback.Scope{{Namespace: "dev"}}})
		return err == nil
	})
	first.Stop()
	first.Start()
	for _, m := range c.Members() {
		resolves(m)
	}
	for _, m := range c.Others(first) {
		m.Stop()
	}
	resolves(first)
}
