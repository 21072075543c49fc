package subscription

import (
	"testing"

	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

func listIn(cluster string, stamp int64, ips ...string) snapshot.List {
	l := listAt(stamp, ips...)
	l.Cluster = cluster
	return l
}

func TestVersion_AnotherCluster(t *testing.T) {
	leaderless := listIn("west", 50, "b")
	leaderless.Leaderless = true
	s := held()
	s.set.opts.ProtectEmpty = true
	for _, step := range []struct {
		what   string
		list   snapshot.List
		number uint64
		want   string
	}{
		{"the first list", listIn("east", 100, "a"), 1, "changed"},
		{"an older release that is behind", listIn("", 90, "x"), 2, "older"},
		{"an older release that is current", listIn("", 100, "a"), 3, "same"},
		{"another cluster without a leader", leaderless, 4, "older"},
		{"its empty list", listIn("west", 50), 6, "protected"},
		{"its next list", listIn("west", 60, "b"), 7, "changed"},
		{"a late response of the first cluster", listIn("east", 100, "a"), 5, "older"},
		{"a node of the second that is behind", listIn("west", 55, "x"), 8, "older"},
	} {
		if got := s.put(step.list, uint64(step.list.LastRefTime), step.number); got != step.want {
			t.Errorf("%s: %s, want %s", step.what, got, step.want)
		}
	}
}

func TestHeld_AnOlderPushWaitsForARead(t *testing.T) {
	s := held()
	s.begun = 2
	s.put(listIn("east", 100, "a"), 100, 1)
	if !s.await(50, func() {}) || s.arrived(listIn("east", 100, "a"), 100, 2) != nil {
		t.Fatal("a push of the second cluster is acknowledged with the list of the first")
	}
	s.put(listIn("west", 50, "b"), 50, 3)
	if s.arrived(listIn("west", 50, "b"), 50, 3) == nil {
		t.Error("it is not acknowledged with its own list")
	}
}

// A node behind the client's load balancer may have lost its disk, and founded a cluster of its own.
func TestVersion_AnotherClusterThatLacksTheService(t *testing.T) {
	s := held()
	s.put(listIn("east", 100, "a"), 100, 1)
	for _, index := range []uint64{5, 500} {
		if got := s.put(listIn("stray", 0), index, index); got != "older" {
			t.Errorf("its empty list at index %d is %s", index, got)
		}
	}
}
