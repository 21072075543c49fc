package e2e

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// The list is longer than one raw system call may write.
func TestSockets_RawAndPlainServeTheSameLists(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--plain-sockets=false", "--plain-sockets=true"} {
		node := startWithGRPC(t, 1, flag).Nodes()[0]
		ips := make([]string, 500)
		for i := range ips {
			ips[i] = fmt.Sprintf("127.1.%d.%d", i/250, 1+i%250)
		}
		client := grpcclient.Dial(t, node.GRPC)
		client.Batch("orders", ips...)
		overGRPC, overHTTP := len(grpcclient.IPs(client.Subscribe("orders", ""))), len(node.Keys("orders"))
		if overGRPC != len(ips) || overHTTP != len(ips) {
			t.Errorf("%s: %d instances over gRPC and %d over HTTP, want %d", flag, overGRPC, overHTTP, len(ips))
		}
	}
}
