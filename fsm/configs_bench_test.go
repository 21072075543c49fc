package fsm

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

// BenchmarkConfigMemory compares the live heap with its allowance, 1.5 times the stored bytes plus 1 KiB
// for each configuration, and with the estimate of the state budget.
func BenchmarkConfigMemory(b *testing.B) {
	heap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	for _, c := range []struct{ count, size, versions int }{{10_000, 1 << 10, 1}, {100_000, 1 << 10, 1}, {100_000, 20, 1}, {10_000, 1 << 10, 10}} {
		b.Run(fmt.Sprintf("%d/%dB/%dversions", c.count, c.size, c.versions), func(b *testing.B) {
			for range b.N {
				n := atConfigs(b)
				before := heap()
				for i := range c.count * c.versions {
					n.ok(writeOf(putConfig(fmt.Sprintf("application-%d.yaml", i%c.count), strings.Repeat("x", c.size))))
				}
				used, stored := heap()-before, 0
				for held := range n.Configs().Stored() {
					stored += held.Size()
				}
				b.ReportMetric(used/float64(c.count), "B/config")
				b.ReportMetric(used/(1.5*float64(stored)+1024*float64(c.count)), "heap/allowance")
				b.ReportMetric(used/float64(n.Meter().Summary().Bytes), "heap/estimate")
			}
		})
	}
}
