package grpcapi_test

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

func TestPersistent_ALegacyAddressCanBeRemovedAndNotCreated(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	const ip = "${DB_HOST}"
	w.changed(key("db"), put(ip, 80))
	c.OK("PersistentInstanceRequest", grpcclient.InstanceBody("db", "deregisterInstance", ip, 80))
	_, got := c.Call("PersistentInstanceRequest", grpcclient.InstanceBody("db", "registerInstance", ip, 81))
	if removed, created := proposed[command.Deregister](w), proposed[command.Register](w); removed != 1 || created != 0 {
		t.Errorf("%d deregistrations, %d registrations, response %v", removed, created, got)
	}
}
