package diagnose

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckPool(t *testing.T) {
	refused := func(ago time.Duration) apiv1.MemoryPool {
		return apiv1.MemoryPool{Name: "request", LimitBytes: 100 << 20, Refused: 7, LastRefusedAgo: apiv1.Duration(ago),
			LastRefusedClient: apiv1.Origin{User: "batch", Address: "127.0.0.9"}}
	}
	for _, c := range []struct {
		pool   apiv1.MemoryPool
		warns  bool
		detail string
	}{
		{apiv1.MemoryPool{Name: "request", LimitBytes: 100 << 20, UsedBytes: 75 << 20}, false, "75% of 100"},
		{apiv1.MemoryPool{Name: "subscription", LimitBytes: 100 << 20, UsedBytes: 75 << 20}, true, "75% of 100"},
		{refused(time.Minute), true, "refused 7 times since the start, last 1m0s ago (batch at 127.0.0.9)"},
		{refused(time.Hour), false, "refused 7 times"},
	} {
		f := checkPool("n1", c.pool)
		if (f.Result == warned) != c.warns || !strings.Contains(f.Detail, c.detail) || c.warns && !strings.Contains(f.Advice, "--"+c.pool.Name+"-memory") {
			t.Errorf("%+v: %+v", c.pool, f)
		}
	}
}
