package transport

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/mux"
)

func TestStreamLayer_AConnectionToAMovedMemberDoesNotServeItsSuccessor(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, atB := testTransport(t, "b")
		_, atC := testTransport(t, "c")
		l, err := network.Listen(network.FreeAddress())
		if err != nil {
			t.Fatal(err)
		}
		m := mux.New(mux.Options{
			Listener: l, Dial: network.Dial, Advertise: l.Addr().String(), Secret: []byte("a-secret-of-the-test"),
			Self: func() mux.Identity { return mux.Identity{Node: "a", Incarnation: "1"} },
		})
		defer m.Close()
		configured := map[raft.ServerAddress]raft.ServerID{atB: "c/1", atC: "b/1"}
		layer := &StreamLayer{
			Mux:           m,
			ServerAt:      func(a raft.ServerAddress) (raft.ServerID, bool) { return configured[a], true },
			FallbackAddrs: func() []string { return []string{string(atB), string(atC)} },
		}
		toB, err := layer.Dial(atC, Timeout)
		if err != nil {
			t.Fatal(err)
		}
		defer toB.Close()
		_, before := toB.Write([]byte{0})
		configured[atC] = "c/1"
		_, after := toB.Write([]byte{0})
		if before != nil || !errors.Is(after, errReassigned) {
			t.Errorf("before the change: %v; after it: %v", before, after)
		}
	})
}
