package configs

import (
	"io"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// A cluster that waits for its restore knows no account of its clients, and after a 403 they use no snapshot.
func TestHTTP_WhileOffUnknownCredentialsGet503(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newClient(t, cluster.Start(t, 1, func(o *server.Options) { o.NoConfigService, o.Auth, o.Stdout = true, true, io.Discard }).Leader())
		c.read("a").has(503, "")
		c.with("Authorization: Bearer of-the-lost-cluster").read("a").has(503, "")
	})
}
