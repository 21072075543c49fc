package encode

import (
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func testCache(bytes int64) *Cache {
	return NewCache(func() int64 { return bytes }, Metrics{Hits: prometheus.NewCounter(prometheus.CounterOpts{Name: "hits"}),
		Misses: prometheus.NewCounter(prometheus.CounterOpts{Name: "misses"}), Bytes: prometheus.NewGauge(prometheus.GaugeOpts{Name: "bytes"})})
}

// cached is a published service with so many instances, each with metadata of a few bytes.
func cached(name string, instances int, revision uint64) *registry.Service {
	d := registry.NewDraft(registry.NewServiceKey("", "", name), 1)
	for i := range instances {
		d.Put(&registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: uint16(i + 1)},
			Enabled: true, Healthy: true, Ephemeral: true, Weight: 1}})
	}
	d.Touch(revision, 1)
	return d.Service()
}

// Every goroutine may miss before the first has rendered; none renders a second time.
func TestListCache_BuiltOncePerChange(t *testing.T) {
	t.Parallel()
	c := testCache(1 << 20)
	for round := range 3 {
		s := cached("svc", round+1, uint64(round+1))
		bodies := make([]*Shared, 32)
		var wg sync.WaitGroup
		for i := range bodies {
			wg.Go(func() { bodies[i] = c.Rendered(s, View{CacheMillis: 3000}) })
		}
		wg.Wait()
		for _, body := range bodies {
			if body != bodies[0] || strings.Count(string(body.Bytes), `"ip"`) != round+1 {
				t.Fatalf("round %d: %s", round, body.Bytes)
			}
		}
	}
}

func TestListCache_TheLargestServiceIsNotRenderedForEachRequest(t *testing.T) {
	t.Parallel()
	c, s := testCache(64<<10), cached("svc", 1000, 1)
	if first := c.Rendered(s, View{}); c.Rendered(s, View{}) != first {
		t.Error("a list longer than its shard's share was rendered twice")
	}
}

func TestChecksum_FollowsContent(t *testing.T) {
	t.Parallel()
	base := registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 80}, Enabled: true, Healthy: true, Ephemeral: true, Weight: 1}
	sum := func(change func(*registry.Spec, *registry.ServiceSpec)) string {
		spec, settings := base, registry.ServiceSpec{}
		change(&spec, &settings)
		d := registry.NewDraft(registry.NewServiceKey("", "", "svc"), 1)
		d.SetSpec(settings)
		d.Put(&registry.Instance{Spec: spec})
		return Checksum(d.Service())
	}
	first := sum(func(*registry.Spec, *registry.ServiceSpec) {})
	if again := sum(func(*registry.Spec, *registry.ServiceSpec) {}); again != first || len(first) != 32 {
		t.Errorf("checksums %q and %q of the same content", first, again)
	}
	m := registry.Metadata{{Key: "a", Value: "1"}}
	for name, change := range map[string]func(*registry.Spec, *registry.ServiceSpec){
		"health":           func(s *registry.Spec, _ *registry.ServiceSpec) { s.Healthy = false },
		"weight":           func(s *registry.Spec, _ *registry.ServiceSpec) { s.Weight = 2 },
		"enabled":          func(s *registry.Spec, _ *registry.ServiceSpec) { s.Enabled = false },
		"metadata":         func(s *registry.Spec, _ *registry.ServiceSpec) { s.Metadata = m },
		"port":             func(s *registry.Spec, _ *registry.ServiceSpec) { s.Port = 81 },
		"service metadata": func(_ *registry.Spec, s *registry.ServiceSpec) { s.Metadata = m },
		"threshold":        func(_ *registry.Spec, s *registry.ServiceSpec) { s.ProtectThreshold = 0.5 },
	} {
		if sum(change) == first {
			t.Errorf("%s does not change the checksum", name)
		}
	}
}
