package fsm

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

func TestMembers_AreInDigestAndSnapshotUntilRefounded(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelOperations})
	set := command.MembersSet{Records: []roster.Record{{ID: "n2", State: roster.Voter}, {ID: "n1", State: roster.Voter}}}
	index := n.ok(set).Index
	n.refused(set, registry.ErrGuardFailed)
	n.ok(command.MembersSet{Records: []roster.Record{{ID: "n2", State: roster.Removed, Revision: index}}})

	// Loading compares the digest with the records.
	other := newFSM(t, Options{})
	load(t, other, save(t, n.FSM))
	if got := other.Members(); !slices.Equal(got, n.Members()) || got.Get("n2").State != roster.Removed {
		t.Fatalf("restored %+v of %+v", got, n.Members())
	}
	n.Refound("another")
	n.ok(command.NoOp{})
	load(t, other, save(t, n.FSM))
	if other.ClusterID() != "another" || len(other.Members()) != 0 {
		t.Errorf("cluster %q has members %+v", other.ClusterID(), other.Members())
	}
}
