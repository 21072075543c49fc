package mux

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// Raft waits for its dials when it shuts down, and tries every member's address in turn.
func TestClose_EndsDialsToASilentPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := open(t, Identity{Node: "a"}, nil)
		silent, err := network.Listen(network.FreeAddress())
		if err != nil {
			t.Fatal(err)
		}
		defer silent.Close()
		const closeAfter = 100 * time.Millisecond
		began := time.Now()
		time.AfterFunc(closeAfter, func() { m.Close() })
		for _, dial := range []string{"under way", "begun afterwards"} {
			if _, err := m.Dial(context.Background(), Raft, silent.Addr().String(), Identity{}); err == nil || time.Since(began) != closeAfter {
				t.Errorf("a dial that was %s ended after %v with %v", dial, time.Since(began), err)
			}
		}
	})
}
