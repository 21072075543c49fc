package flood

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/limits/memlimit"
	inprocess "github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/server"
)

// The state budget and the two shares of memory in flight may all be used up, so the caches must fit into the rest,
// and leave the garbage collector a tenth of the limit.
func TestCachesAndQueues_FitTheSmallestNodeTogether(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(memoryLimit))
	limit := memlimit.Detect()
	if limit.Bytes != memoryLimit {
		t.Fatalf("the node would have the limit %+v", limit)
	}
	budget, _ := limit.StateBudget("auto")
	requests, _ := limit.RequestMemory("auto")
	subscriptions, _ := limit.SubscriptionMemory("auto")
	room := memoryLimit - budget - requests - subscriptions - memoryLimit/10

	memnet.Test(t, func(t *testing.T) {
		c := inprocess.StartCalm(t, 1, withWebhookDown(t))
		m := c.Leader()
		c.Until("the feature level of configurations", func() bool { return m.Node.State().Configs() != nil })
		time.Sleep(5 * time.Second) // for the leader to set up the webhook
		f := filler{t, &nodes.Node{HTTP: m.Node.HTTPAddr(), GRPC: m.Node.GRPC().Addr().String()}, web{client: c.Client(time.Minute)}, memnet.Current().Dial}
		f.write()
		f.read()

		metrics := m.Metrics(t)
		for name, least := range map[string]int64{
			"rollcall_fsm_timeline_bytes": 15 << 20, "rollcall_push_ring_bytes": 6 << 20, "rollcall_consumers_remembered_bytes": 16 << 20,
			"rollcall_http_list_cache_bytes": 14 << 20, `rollcall_webhook_skipped_events{webhook="down"}`: 1,
		} {
			if got := field(metrics, name); got < least {
				t.Errorf("not full: %s is %d, want at least %d", name, got, least)
			}
		}
		const unfilled = (12 + 3 + 2 + 2) << 20 // departures, interned strings, recent audit records, denials with deregistrations
		outside := liveHeap() - m.Node.State().Meter().Summary().Bytes + unfilled
		t.Logf("%d MiB outside the state, with room for %d MiB", outside>>20, room>>20)
		if outside > room {
			t.Error("the caches and queues do not fit")
		}
	})
}

func withWebhookDown(t *testing.T) func(*server.Options) {
	file := filepath.Join(t.TempDir(), "url")
	if err := os.WriteFile(file, []byte("http://"+memnet.Current().FreeAddress()), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(o *server.Options) {
		o.Webhooks.Hooks = []webhook.Hook{{Name: "down", Format: "slack", URLFile: file}}
	}
}

func liveHeap() int64 {
	runtime.GC()
	runtime.GC() // empties the pools of buffers
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}
