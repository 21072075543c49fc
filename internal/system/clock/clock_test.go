package clock

import (
	"context"
	"testing"
)

func TestSleep_AnEndedContextWinsOverATimeThatHasPassed(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	if !Sleep(ctx, -1) {
		t.Error("false before the context has ended")
	}
	cancel()
	for range 100 { // select picks at random
		if Sleep(ctx, 0) {
			t.Fatal("true after the context has ended")
		}
	}
}
