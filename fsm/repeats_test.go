package fsm

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestEdit_ThatRepeatsTheClientsValuesClearsAnEarlierOneFromItsLevel(t *testing.T) {
	for level, want := range map[uint32][]string{
		command.LevelHistory - 1: {"weight", "enabled", "healthy", "app", "metadata"},
		command.LevelHistory:     {"enabled"},
	} {
		n := newNode(t)
		n.ok(command.FeatureLevel{Level: level})
		c := publish("c1", 80)
		own := &c.Specs[0]
		own.Enabled, own.Healthy, own.Metadata = false, false, registry.Metadata{{Key: "a", Value: "1"}, {Key: "b", Value: "1"}}
		n.ok(c)
		k := own.In(c.Service)
		n.ok(command.Patch{Key: k, Weight: new(7.0), Healthy: new(true), App: new("other"), Metadata: &registry.Metadata{{Key: "a", Value: "2"}}})
		n.ok(command.MetadataBatch{Service: c.Service, Delete: true, Metadata: registry.Metadata{{Key: "b"}}})
		n.ok(command.Register{Service: c.Service, Spec: *own, Named: command.AllFields})
		if in := n.Instance(k); !slices.Equal(in.Edit().Fields(), want) || !in.Spec.Equal(in.Registered().Spec) {
			t.Errorf("level %d: shows %+v with an edit of %v, want %v", level, in.Spec, in.Edit().Fields(), want)
		}
	}
}
