package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestStatus_ShowsGRPCClientsByVersion(t *testing.T) {
	s := status{Peers: []apiv1.Status{{ID: "n2", GRPC: &apiv1.GRPCPort{
		Connections: 3, Subscriptions: 1, Pushes: 9, Acked: 8, AckMeanMs: 1.5, Ended: map[string]uint64{"silent": 4},
		Clients: map[string]int{"Nacos-Java-Client:v2.5.1": 2, "Nacos-Go-Client:v2.3.5": 1},
	}}}}
	const want = `gRPC on n2: 3 connections, 1 subscription, 8 of 9 pushes acknowledged (mean 1.5 ms)
  1 open: Nacos-Go-Client:v2.3.5
  2 open: Nacos-Java-Client:v2.5.1
  4 closed: silent
`
	if got := output.Render(s.render); !strings.Contains(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
