package perf

import (
	"errors"
	"flag"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/pprof"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

var soakVirtual = flag.Bool("virtual", false, "run TestSoak")

// allowedGrowth is in MiB, for three nodes. Their caches of lists and their interned strings swing by about that much.
const allowedGrowth = 6

// TestSoak churns three nodes in virtual time. The nodes and the load share one process, so the first five vitals except
// the data directory are those of all. It fails if the live heap's peak in the last quarter exceeds that in the third by
// more than allowedGrowth, so the bounded structures must be full after half the run. The slowest is the memory of
// vanished consumers, which fills for consumers.NamedFor, an hour. With -artifacts it keeps a heap profile of each sample,
// for `go tool pprof -base`.
func TestSoak(t *testing.T) {
	if !*soakVirtual {
		t.Skip("takes minutes: make churn-test")
	}
	gin.SetMode(gin.ReleaseMode)
	profiles := t.ArtifactDir()
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, func(o *server.Options) {
			o.TrailingLogs, o.Audit.MaxMiB, o.Audit.Keep = 5000, 1, 1
			o.PushAddr, o.Stdout, o.Logger = "127.0.0.1:0", io.Discard, hclog.New(&hclog.LoggerOptions{Output: io.Discard})
		})
		var all []churnNode
		for _, m := range c.Members() {
			c.Until("the feature level of configurations", func() bool { return m.Node.State().Configs() != nil })
			all = append(all, churnNode{m.ID, m.Node.HTTPAddr(), m.Node.GRPC().Addr().String(), m.Dir})
		}
		began := time.Now()
		late := soak(t, all, all[:1], func(n churnNode) ([]float64, error) {
			values, err := readVitals(n)
			if err != nil {
				return nil, err
			}
			values[heapColumn] = liveHeap()
			return values, writeHeap(filepath.Join(profiles, "heap-"+time.Since(began).Round(time.Second).String()))
		})
		samples := late[all[0]]
		third, last := peakHeap(samples[:len(samples)/2]), peakHeap(samples[len(samples)/2:])
		figure("peak of the live heap", "%.1f MiB in the third quarter, %.1f MiB in the last", third, last)
		if last > third+allowedGrowth {
			t.Errorf("the live heap still grows: by %.1f MiB, and %d are allowed", last-third, allowedGrowth)
		}
	})
}

func peakHeap(samples []vitalSample) (peak float64) {
	for _, s := range samples {
		peak = max(peak, s.values[heapColumn])
	}
	return peak
}

// liveHeap is in MiB, without the links to hosts that have left. The second collection frees what pools and cleanups held during the first.
func liveHeap() float64 {
	synctest.Wait()
	memnet.Current().Prune()
	runtime.GC()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc) / (1 << 20)
}

func writeHeap(path string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	return errors.Join(pprof.WriteHeapProfile(file), file.Close())
}
