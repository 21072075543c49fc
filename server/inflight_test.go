package server

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

func TestRefusalsForMemory_AreLoggedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		memory := inflight.New(1<<20, 1<<20)
		for range 3 {
			_ = memory.Subscriptions.Take(inflight.Client{User: "shop", Addr: "127.0.0.2"}, 2<<20)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		logRefusals(ctx, memory, hclog.New(&hclog.LoggerOptions{Output: &out}))
		if text := out.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "(--subscription-memory): refused=3") ||
			!strings.Contains(text, "last_user=shop last_address=127.0.0.2") {
			t.Errorf("the log has %q", text)
		}
	})
}
