package perf

import (
	"context"
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// dirSize stands for the size of the data directory among the names of metrics.
const dirSize = "data directory"

// heapColumn is the place of the heap among the vitals.
const heapColumn = 0

// vitals are the columns of a soak. A leak shows in the first five;
// the others show the population and whether the bounded structures are full.
var vitals = []struct {
	name, metric string
	unit         float64
}{
	{"heap MiB", "go_memstats_heap_alloc_bytes", 1 << 20},
	{"goroutines", "go_goroutines", 1},
	{"descriptors", "process_open_fds", 1},
	{"data MiB", dirSize, 1 << 20},
	{"resident MiB", "process_resident_memory_bytes", 1 << 20},
	{"instances", "rollcall_fsm_instances", 1},
	{"services", "rollcall_fsm_services", 1},
	{"configs", "rollcall_configs", 1},
	{"tombstones", "rollcall_fsm_tombstones", 1},
	{"state MiB", "rollcall_state_bytes", 1 << 20},
	{"timeline MiB", "rollcall_fsm_timeline_bytes", 1 << 20},
	{"watch events", "rollcall_push_ring_events", 1},
	{"watch MiB", "rollcall_push_ring_bytes", 1 << 20},
	{"list cache MiB", "rollcall_http_list_cache_bytes", 1 << 20},
	{"snapshots", "rollcall_fsm_snapshot_seconds_count", 1},
}

// vitalSample has a value for each of the vitals.
type vitalSample struct {
	at     time.Duration
	values []float64
}

// fetchOnce leaves no connection behind.
func fetchOnce(target string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(context.Background(), churnTimeout)
	defer cancel()
	return harness.Fetch(ctx, memnet.Client(), http.MethodGet, "http://"+target, "")
}

func readVitals(n churnNode) (values []float64, err error) {
	metrics, err := fetchOnce(n.http + "/metrics")
	if err != nil {
		return nil, err
	}
	sums := sumMetrics(string(metrics))
	sums[dirSize] = sizeOf(n.dir)
	for _, v := range vitals {
		value, found := sums[v.metric]
		if !found {
			return nil, fmt.Errorf("%s shows no %s", n.id, v.metric)
		}
		values = append(values, value/v.unit)
	}
	return values, nil
}

// sumMetrics adds each metric up over its labels.
func sumMetrics(text string) map[string]float64 {
	sums := map[string]float64{}
	for line := range strings.Lines(text) {
		value, err := strconv.ParseFloat(strings.TrimSpace(line[strings.LastIndexByte(line, ' ')+1:]), 64)
		if end := strings.IndexAny(line, "{ "); err == nil && end > 0 {
			sums[line[:end]] += value
		}
	}
	return sums
}

// sizeOf skips files that the node removes meanwhile.
func sizeOf(dir string) (bytes float64) {
	_ = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error { // the function returns no error
		if err == nil && !entry.IsDir() {
			if info, err := entry.Info(); err == nil {
				bytes += float64(info.Size())
			}
		}
		return nil
	})
	return bytes
}

// trend returns the mean and the least-squares slope per hour of one column. It needs two samples.
func trend(samples []vitalSample, column int) (mean, slope float64) {
	var hours, covariance, variance float64
	for _, s := range samples {
		hours, mean = hours+s.at.Hours(), mean+s.values[column]
	}
	hours, mean = hours/float64(len(samples)), mean/float64(len(samples))
	for _, s := range samples {
		offset := s.at.Hours() - hours
		covariance, variance = covariance+offset*(s.values[column]-mean), variance+offset*offset
	}
	return mean, covariance / variance
}
