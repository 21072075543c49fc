package identity

import (
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/raftnode/mux"
)

func TestMeet_OnlyTheLaterFoundedClusterStops(t *testing.T) {
	now := time.Now()
	earlier, later, undated := NewFoundedCluster(now.Add(-time.Second)), NewFoundedCluster(now), NewCluster()
	predecessor := mux.Identity{Node: "n1", Incarnation: "old"}
	for _, row := range []struct {
		name, nodeID, own, peer string
		target                  mux.Identity
		stops                   bool
	}{
		{"dialed by the earlier cluster", "n1", later, earlier, predecessor, true},
		{"dialed by a recovered cluster or one of an older version", "n1", later, undated, predecessor, true},
		{"dialed by the later cluster", "n1", earlier, later, predecessor, false},
		{"recovered", "n1", undated, earlier, predecessor, false},
		{"dialed by its own cluster", "n1", later, later, predecessor, false},
		{"dialed by an empty node", "n1", later, "", predecessor, false},
		{"without a cluster", "n1", "", earlier, predecessor, false},
		{"dialed without a target", "", later, earlier, mux.Identity{}, false},
		{"dialed at another node's former address", "n1", later, earlier, mux.Identity{Node: "n7", Incarnation: "old"}, false},
		{"the same without a given id", "", later, earlier, mux.Identity{Node: "n7", Incarnation: "old"}, true},
	} {
		t.Run(row.name, func(t *testing.T) {
			opts := Options{Dir: t.TempDir(), NodeID: row.nodeID, Log: hclog.NewNullLogger()}
			k := &Keeper{opts: opts, id: Identity{Node: "n1", Incarnation: "new", Cluster: row.own}}
			k.Meet(mux.Identity{Node: "n2", Incarnation: "x", Cluster: row.peer}, row.target)
			if stops := k.Second() != nil; stops != row.stops {
				t.Errorf("stops: %v, want %v", stops, row.stops)
			}
			recovered := &Keeper{opts: opts, id: Identity{Cluster: NewCluster()}}
			if err := recovered.loadSecond(); err != nil || recovered.Second() != nil {
				t.Errorf("after a recovery: %v, %v", err, recovered.Second())
			}
		})
	}
}
