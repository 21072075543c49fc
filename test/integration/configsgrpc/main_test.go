// Package configsgrpc tests the configuration service over gRPC against whole nodes in virtual time.
package configsgrpc

import (
	"fmt"
	"testing"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/server"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type (
	object = grpcclient.Object
	name   = grpcclient.Config
)

const (
	query   = "ConfigQueryRequest"
	publish = "ConfigPublishRequest"
	remove  = "ConfigRemoveRequest"
	listen  = "ConfigBatchListenRequest"

	absent      = "error 300"
	useSnapshot = "error 400"
	forbidden   = "error 403"
)

var shop = name{Tenant: "dev", Group: "SHOP", DataID: "shop.yaml"}

// start returns a cluster that has reached the feature level of configurations.
func start(t *testing.T, nodes int, tweak func(*server.Options)) *cluster.Cluster {
	t.Helper()
	c := cluster.Start(t, nodes, tweak)
	for _, m := range c.Members() {
		c.Until("the feature level of configurations", func() bool { return m.Node.State().Configs() != nil })
	}
	return c
}

func dial(t *testing.T, m *cluster.Member, labels object) *grpcclient.Client {
	t.Helper()
	c := grpcclient.Open(t, m.Node.GRPC().Addr().String(), nil)
	c.SetUp(grpcclient.ConfigSetup(labels))
	return c
}

func stored(m *cluster.Member, n name) *config.Config {
	return m.Node.State().Configs().Get(config.NewKey(n.Tenant, n.Group, n.DataID))
}

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s: got %.300s, want %.300s", what, fmt.Sprint(got), fmt.Sprint(want))
	}
}
