package raftnode

import (
	"errors"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// After a crash, a node without a majority replays nothing, so its state cannot tell the level.
func TestOldPeers_StayOutAfterARestart(t *testing.T) {
	for level, admitted := range map[uint32]bool{command.LevelEncryptedPeers - 1: true, command.LevelEncryptedPeers: false} {
		memnet.Test(t, func(t *testing.T) {
			c := startCluster(t, 3, func(_ int, o *Options) { o.Level = level })
			eventually(t, 10*time.Second, "the level", func() error {
				if c.nodes[0].fsm.FeatureLevel() != level {
					return errors.New("not applied")
				}
				return nil
			})
			for i := range c.nodes {
				c.stop(i)
			}
			if got := c.open(0).admitsOld(); got != admitted {
				t.Errorf("at level %d, an opened node admits old peers: %v", level, got)
			}
		})
	}
}
