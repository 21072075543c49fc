package client_test

import (
	"testing"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/server"
)

func TestContextPath_OfARealNodeOnBothProtocols(t *testing.T) {
	for _, path := range []string{"/", "a/b/"} {
		t.Run(path, func(t *testing.T) {
			at := targetOf(cluster.Start(t, 1, func(o *server.Options) { o.ContextPath = path }))
			for _, at.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
				checkAccess(t, "orders", true, at.client(t, func(o *client.Options) {
					neverPoll(o)
					o.ContextPath = path
				}))
			}
		})
	}
}
