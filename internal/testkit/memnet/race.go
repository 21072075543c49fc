//go:build race

package memnet

import (
	"runtime"
	"sync"
)

var single struct {
	sync.Mutex
	bubbles, processors int
}

// spareRaceDetector keeps the process on one processor until restore. Go 1.26 runs all timers of a bubble
// in one context of the race detector, which crashes when two threads do so at once (golang/go#78156).
// It still finds races, since it goes by synchronization and not by timing.
func spareRaceDetector() (restore func()) {
	single.Lock()
	defer single.Unlock()
	if single.bubbles++; single.bubbles == 1 {
		single.processors = runtime.GOMAXPROCS(1)
	}
	return func() {
		single.Lock()
		defer single.Unlock()
		if single.bubbles--; single.bubbles == 0 {
			runtime.GOMAXPROCS(single.processors)
		}
	}
}
