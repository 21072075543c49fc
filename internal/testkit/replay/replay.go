// Package replay makes a test in virtual time give the same run every time. It builds an overlay of Go's runtime
// that takes all choices from a seed, and prepares the process that plays one. DESIGN.md explains how.
// It is for tests only: a program that does not import it cannot be linked with the overlay.
package replay

import (
	"context"
	"os"
	"runtime"
	"strconv"
	"sync"
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// streamVariable tells the runtime that its process plays a seed. runtime.go.txt repeats the name.
const streamVariable = "ROLLCALL_REPLAY_STREAM"

// collectEvery has an odd nanosecond, so that no other goroutine wakes at the same instant.
const collectEvery = 20*time.Second + time.Nanosecond

// The runtime sets these before any package is initialized.
var (
	overlaid, playing bool
	stream            uint64
)

// overlayIsOnlyForTheSimulation is called by the overlaid runtime with the value of streamVariable.
// The linker prints its name if a program lacks it.
//
//lint:ignore U1000 runtime.go.txt links to it by name
func overlayIsOnlyForTheSimulation(setting string) (uint64, bool) {
	overlaid = true
	playing = setting != ""
	for _, digit := range setting { // strconv is not initialized yet
		stream = 10*stream + uint64(digit-'0')
	}
	return stream, playing
}

// Exact reports whether this binary was built with the overlay.
func Exact() bool { return overlaid }

// Environment is that of a process which calls Test. Each order gives a seed another run.
// tempDir must be empty and belong to that process alone, since every run of a seed draws the same file names.
func Environment(seed, order uint64, tempDir string) []string {
	const single = "GOMAXPROCS=1" // a second thread would mostly look for work
	if !overlaid {
		return append(os.Environ(), single, "TMPDIR="+tempDir)
	}
	// Nodes send times in their zone.
	return []string{single, "TMPDIR=" + tempDir, "GOGC=off", "TZ=UTC",
		streamVariable + "=" + strconv.FormatUint(order<<32^seed, 10)}
}

// Test is memnet.Test, with every write on its network in the trace. With the overlay and the Environment,
// a test that is the first of its process has the same trace every time.
func Test(t *testing.T, trace *Trace, f func(t *testing.T)) {
	t.Helper()
	if playing {
		cryptotest.SetGlobalRandom(t, stream)
	}
	memnet.Test(t, func(t *testing.T) {
		memnet.Current().Observe(trace.add)
		if playing {
			collectOnSchedule(t)
		}
		f(t)
	})
}

// collectOnSchedule replaces the collector's own pace, which follows real time, until the test ends.
// A collection empties pools and weak pointers, so its moment is part of a run.
func collectOnSchedule(t *testing.T) {
	ctx, stop := context.WithCancel(context.Background())
	var collector sync.WaitGroup
	t.Cleanup(collector.Wait)
	t.Cleanup(stop)
	collector.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(collectEvery):
				runtime.GC()
			}
		}
	})
}
