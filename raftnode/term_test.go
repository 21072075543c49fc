package raftnode

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestWaitFor_APauseOfTheProcessDoesNotCount(t *testing.T) {
	for missed, want := range map[bool]bool{true: true, false: false} {
		memnet.Test(t, func(t *testing.T) {
			done, ticker := make(chan struct{}), time.NewTicker(waitStep)
			defer ticker.Stop()
			if missed {
				ticker.Reset(22 * time.Second) // one tick for the whole pause
			}
			defer time.AfterFunc(23*time.Second, func() { close(done) }).Stop()
			if got := waitFor(done, ticker.C, 5*time.Second); got != want {
				t.Errorf("paused %t: the work ended in time: %t", missed, got)
			}
		})
	}
}
