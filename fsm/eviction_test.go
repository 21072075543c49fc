package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// slowProvider registers the address of publish("c1", 80) by heartbeats, with a long heartbeat timeout and no delete timeout.
func slowProvider(interval string) command.Register {
	c := command.Register{Service: key("orders"), Spec: publish("c1", 80).Specs[0]}
	c.Spec.Metadata = registry.NewMetadata([]registry.Pair{
		{Key: registry.KeyBeatInterval, Value: interval}, {Key: registry.KeyBeatTimeout, Value: "120000"},
	})
	return c
}

var defaultDeleteTimeout = command.MetadataBatch{
	Service: key("orders"), Metadata: registry.Metadata{{Key: registry.KeyDeleteTimeout, Value: "30000"}},
}

func TestLevels_LateEviction(t *testing.T) {
	waitsLong := func(n *node) bool { return n.state.Covered[challengedKey][0].Until > n.time+120*second }

	fromLevel(t, command.LevelLateEviction, "an interval may exceed the default delete timeout", func(n *node) bool {
		return n.do(slowProvider("40000")).Err == nil
	})
	fromLevel(t, command.LevelLateEviction, "a claim of heartbeats waits for its heartbeat timeout", func(n *node) bool {
		n.all(slowProvider("5000"), publish("c1", 80))
		return waitsLong(n)
	})
	fromLevel(t, command.LevelLateEviction, "so does a renewed one", func(n *node) bool {
		n.all(slowProvider("5000"), publish("c1", 80), command.HeartbeatRenew{Key: challengedKey})
		return waitsLong(n)
	})
	fromLevel(t, command.LevelLateEviction, "setting the default delete timeout grants the lease anew", func(n *node) bool {
		n.ok(slowProvider("5000"))
		before := n.Instance(challengedKey).Grant
		n.ok(defaultDeleteTimeout)
		return n.Instance(challengedKey).Grant != before
	})
}
