package grpcapi_test

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestPush_DoesNotRaceTheResponseToItsSubscription(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		c := w.dial()
		c.Subscribe("orders", "")
		responded := time.Now()
		w.changed(key("orders"), put("10.0.0.1", 80))
		c.Told("orders", "10.0.0.1")
		if after := time.Since(responded); after != 100*time.Millisecond {
			t.Errorf("pushed %s after the response", after)
		}
	})
}
