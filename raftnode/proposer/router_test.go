package proposer

import (
	"testing"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// TestPropose_UnchangedWaitsForItsKey asks while a command of the key is on its way:
// the state that will be is not known then.
func TestPropose_UnchangedWaitsForItsKey(t *testing.T) {
	r := &Router{proposer: New(Options{Metrics: NewMetrics(nil)})}
	r.opts.Unchanged = func(command.Register) (command.Result, bool) { return command.Result{Index: 1}, true }
	r.proposer.Open(1)
	g := NewGroup(1)
	g.Items[0].Key, g.Items[0].HasKey = command.KeyOf(instance(1))
	r.proposer.queue.Put(g, Client)
	if _, same := r.unchanged(instance(1)); same {
		t.Error("answered beside a command of the same key")
	}
	if _, same := r.unchanged(instance(2)); !same {
		t.Error("another key is held up")
	}
	r.proposer.Close()
	if _, same := r.unchanged(instance(1)); !same {
		t.Error("held up by a command that was refused")
	}
}

func instance(i int) command.Register {
	return command.Register{
		Service: registry.NewServiceKey("public", "", "svc"),
		Spec:    registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: uint16(i)}, Weight: 1},
	}
}
