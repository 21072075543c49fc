package clock

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestSteps_TellAStepFromAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var steps Steps
		want := func(step, offset, pause time.Duration) {
			t.Helper()
			time.Sleep(time.Second)
			got := steps.Look(func() time.Time {
				time.Sleep(pause)
				return time.Now().Add(offset)
			})
			if got != step {
				t.Errorf("a step of %v, want %v", got, step)
			}
		}
		want(0, time.Hour, 0)
		want(0, time.Hour, time.Minute)
		want(0, time.Hour, 0)
		want(-time.Hour, 0, 0)
		want(0, 0, 0)
	})
}
