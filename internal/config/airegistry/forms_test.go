package airegistry

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"strings"
	"testing"
)

// liveHeap leaves out what earlier tests have dropped. Their caches stay until the cleanups of all entries have run, and
// their pools for one more collection.
func liveHeap() int {
	cleanups := []metrics.Sample{{Name: "/gc/cleanups/queued:cleanups"}, {Name: "/gc/cleanups/executed:cleanups"}}
	for settled := false; !settled; {
		metrics.Read(cleanups)
		executed := cleanups[1].Value.Uint64()
		runtime.GC()
		runtime.GC()
		metrics.Read(cleanups)
		settled = cleanups[0].Value.Uint64() == executed
	}
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc)
}

func checkEstimates[T any](t *testing.T, name string, f form[T], content string) {
	const noise = 32 << 10
	before := liveHeap()
	value, weight := f.build(content)
	taken := liveHeap() - before
	runtime.KeepAlive(value)
	if cost := f.cost(content); taken < len(content) || taken > weight+weight/8+noise || weight > cost {
		t.Errorf("%s: %d bytes take %d when parsed; %d are counted and %d reserved", name, len(content), taken, weight, cost)
	}
}

func TestForms_CountTheContentsThatGrowMost(t *testing.T) {
	list := func(item string, n int) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }
	wide := `{"url":"u"`
	for i := range 72 {
		wide += fmt.Sprintf(`,"%d":0`, i)
	}
	wide += "}"
	card := fmt.Sprintf(`{"url":"u","preferredTransport":"%0128d","protocolVersion":"%0128[1]d","additionalInterfaces":`, 0)
	checkEstimates(t, "empty tools", toolsForm, `{"tools":`+list("{}", 20_000)+"}")
	checkEstimates(t, "empty versions", agents.indexForm("a"), `{"name":"a","versionDetails":`+list("{}", 4000)+"}")
	checkEstimates(t, "wide versions", agents.indexForm("a"), `{"name":"a","versionDetails":`+list(wide, 500)+"}")
	checkEstimates(t, "bare interfaces", cardForm, card+list(`{"url":"u"}`, maxInterfaces)+"}")
	checkEstimates(t, "wide interfaces", cardForm, card+list(wide, maxInterfaces)+"}")
}
