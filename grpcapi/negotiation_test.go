package grpcapi_test

import (
	"testing"

	"google.golang.org/grpc"

	"github.com/rollcall-io/rollcall/test/grpcclient"
)

func TestServerCheck_OffersNegotiationToAllButPython(t *testing.T) {
	w := start(t, nil)
	for agent, want := range map[string]bool{"grpc-python-asyncio/1.66.1 grpc-c/43.0.0": false, "grpc-java-netty/1.64.2": true} {
		c := grpcclient.Open(t, w.server.Addr().String(), nil, grpc.WithUserAgent(agent))
		if got := c.OK("ServerCheckRequest", grpcclient.Object{})["supportAbilityNegotiation"]; got != want {
			t.Errorf("%s: negotiation offered: %v", agent, got)
		}
	}
}
