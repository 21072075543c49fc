package client_test

import (
	"net/netip"
	"testing"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

func TestInstance_WithAnAddressInBrackets(t *testing.T) {
	listed := snapshot.List{Hosts: []snapshot.Host{{IP: "[::1]", Port: 80}}}.Instances(client.ServiceName{Group: "g", Name: "s"})[0]
	for _, in := range []*client.Instance{listed, {Service: listed.Service, IP: "[::1]", Port: 80}} {
		if in.IP != "[::1]" || in.Addr() != "[::1]:80" || in.Key().String() != "g@@s/DEFAULT/[::1]:80" {
			t.Errorf("IP %s, Addr %s, Key %s", in.IP, in.Addr(), in.Key())
		}
		if !client.ByNetwork(netip.MustParsePrefix("::/64"))(in) {
			t.Error("ByNetwork does not select it")
		}
	}
}
