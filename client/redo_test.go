package client_test

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// An application takes itself out of traffic, and loses the response with its connection.
func TestUpdate_ANewConnectionDoesNotBringBackTheOldValues(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 1, nil)
		node, at, link := nodes.Leader(), targetOf(nodes), &lossyLink{}
		for server, addr := range at.grpc {
			at.grpc[server] = link.listen(t, addr)
		}
		at.protocol = client.GRPC
		c := at.client(t, func(o *client.Options) { o.Namespace = "" })
		r := instances("orders", 1)[0]
		must(t, c.Register(t.Context(), r))

		link.deaf.Store(true)
		r.Disabled = true
		done := make(chan error, 1)
		go func() { done <- c.Update(t.Context(), r) }()
		nodes.Until("the effect of the update", func() bool { return node.Healthy("orders") == 0 })
		link.cut()
		var listed []int
		for range 200 {
			time.Sleep(5 * time.Millisecond)
			listed = append(listed, node.Healthy("orders"))
		}
		must(t, <-done)
		if slices.Max(listed) > 0 {
			t.Errorf("the disabled instance returned: %v", slices.Compact(listed))
		}
	})
}
