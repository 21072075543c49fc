package raftnode

import (
	"errors"
	"testing"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// A refusal for a limit is final, and some SDKs never try again. A leader that is cut off may have
// a successor at which there is room.
func TestPropose_OnlyAConfirmedLeaderRefusesForALimit(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		empty := fsm.New(fsm.Options{})
		defer empty.Close()
		c := startCluster(t, 3, func(_ int, o *Options) {
			o.Gate = admission.New(empty.Meter(), admission.Budget{Bytes: 1}, nil)
		})
		leader := c.leader()
		for _, i := range []int{leader, c.follower()} {
			if _, err := c.nodes[i].Propose(t.Context(), instance(1)); !errors.Is(err, registry.ErrTooManyInstances) {
				t.Errorf("through node %d, with a majority: %v", i, err)
			}
		}
		c.cutOff(leader, true)
		if _, err := c.nodes[leader].Propose(t.Context(), instance(1)); !errors.Is(err, registry.ErrNoLeader) {
			t.Errorf("on a leader that is cut off: %v", err)
		}
	})
}
