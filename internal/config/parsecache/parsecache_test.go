package parsecache

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func key(i int) config.Key { return config.NewKey("", "group", fmt.Sprint(i)) }

func TestCache_EvictsOnlyWhatExceedsItsBound(t *testing.T) {
	c, v := New(110_000), new(config.Version)
	for i := range 100 {
		c.Put(key(i/2), v, i, 10_000)
		if form, _ := c.Get(key(i/2), v); form != i {
			t.Fatalf("after putting %d the cache has %v", i, form)
		}
	}
	c.Put(key(100), v, "larger than the cache", 110_000)
	if len(c.entries) != 10 {
		t.Errorf("%d entries are kept, want 10", len(c.entries))
	}
	runtime.KeepAlive(v)
}

func TestCache_AFormBelongsToItsVersion(t *testing.T) {
	c := New(1 << 20)
	c.Put(key(1), new(config.Version), "form", 100)
	if form, _ := c.Get(key(1), new(config.Version)); form != nil {
		t.Errorf("another version has the form %v", form)
	}
	wait.Until(t, "the form to leave with its version", func() bool {
		runtime.GC()
		c.mu.RLock()
		defer c.mu.RUnlock()
		return len(c.entries) == 0 && c.bytes == 0
	})
}
