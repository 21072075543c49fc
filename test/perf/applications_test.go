package perf

import (
	"errors"
	"flag"
	"fmt"
	"math/bits"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

var oneAddress = flag.Bool("one-address", false, "all applications connect from one address, as through a proxy")

const (
	// spareFiles is what the benchmark opens beside the connections of a fleet.
	spareFiles = 200
	// loadGC trades the memory of the load for its CPU.
	loadGC = 400
)

// failures counts errors by kind.
type failures struct {
	timedOut, refused, broken atomic.Int64
	lastRefusal               atomic.Pointer[string]
}

func (f *failures) count(err error) {
	switch {
	case errors.Is(err, grpcclient.ErrTimeout):
		f.timedOut.Add(1)
	case errors.Is(err, grpcclient.ErrRefused):
		f.refused.Add(1)
		f.lastRefusal.Store(new(err.Error()))
	default:
		f.broken.Add(1)
	}
}

// drain describes the counts and sets them to 0.
func (f *failures) drain() string {
	text := fmt.Sprintf("%d timed out, %d got an error response, %d lost or found no connection", f.timedOut.Swap(0), f.refused.Swap(0), f.broken.Swap(0))
	if last := f.lastRefusal.Swap(nil); last != nil {
		text += "\n  last error response: " + *last
	}
	return text
}

// applications is a fleet in this process, and what its members have seen.
type applications struct {
	b        *testing.B
	addrs    []string
	services int
	all      []application
	running  sync.WaitGroup

	attempts, calls, checks failures
	lastError               atomic.Pointer[error]
	lists, dropped          atomic.Int64
	short                   atomic.Int64    // lists that are not full
	shrunk                  atomic.Int64    // times that a list lost an instance
	left                    []atomic.Uint64 // by service, the instances that any list lost
}

// newApplications makes a fleet that does not run yet. The caller stops it.
func newApplications(b *testing.B, size int, addrs []string) *applications {
	var files syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files); err != nil {
		b.Fatal(err)
	}
	if size%replicas != 0 || size <= replicas*subscriptions || uint64(size+spareFiles) > files.Cur {
		b.Fatalf("%d clients: must be a multiple of %d, above %d, and %d below the limit of %d open files",
			size, replicas, replicas*subscriptions, spareFiles, files.Cur)
	}
	before := debug.SetGCPercent(loadGC)
	b.Cleanup(func() { debug.SetGCPercent(before) })
	f := &applications{b: b, addrs: addrs, all: make([]application, size), left: make([]atomic.Uint64, size/replicas),
		services: size / replicas}
	for i := range f.all {
		f.all[i].fleet, f.all[i].number = f, i
	}
	f.short.Store(int64(size * subscriptions))
	return f
}

// start starts the applications, some at a time, and returns how long each took to make its calls.
func (f *applications) start() []time.Duration {
	took, places := make([]time.Duration, len(f.all)), make(chan struct{}, connecting)
	takePlace := func() {
		select {
		case places <- struct{}{}:
		case <-time.After(patience):
			f.report()
			f.b.Fatalf("no application has started for %s", patience)
		}
	}
	for i := range f.all {
		takePlace()
		began := time.Now()
		f.running.Go(func() {
			f.all[i].start()
			took[i] = time.Since(began)
			<-places
		})
	}
	for range connecting {
		takePlace()
	}
	return took
}

func (f *applications) stop() {
	f.running.Wait()
	for i := range f.all {
		if c := f.all[i].client.Load(); c != nil {
			c.Close()
		}
	}
}

// pushes is how many lists came beyond the responses to the first subscriptions.
func (f *applications) pushes() int64 { return f.lists.Load() - int64(len(f.all)*subscriptions) }

func (f *applications) changed(service int, before, after uint64) {
	if lost := before &^ after; lost != 0 {
		f.shrunk.Add(1)
		f.left[service].Or(lost)
	}
	if before != fullList && after == fullList {
		f.short.Add(-1)
	} else if before == fullList && after != fullList {
		f.short.Add(1)
	}
}

// on returns the applications that are settled on a node, or are away.
func (f *applications) on(node int) (there []*application) {
	for i := range f.all {
		if at, _ := f.all[i].settled(); at == node {
			there = append(there, &f.all[i])
		}
	}
	return there
}

// complete tells whether all are settled, none of them on the node gone, and hold full lists.
func (f *applications) complete(gone int) bool {
	for i := range f.all {
		if node, _ := f.all[i].settled(); node == away || node == gone {
			return false
		}
	}
	return f.short.Load() == 0
}

// report prints the failures since the last report, and judges the lists.
func (f *applications) report() {
	figure("connection attempts", "%s", f.attempts.drain())
	figure("registrations and subscriptions", "%s", f.calls.drain())
	figure("health checks", "%s", f.checks.drain())
	if err := f.lastError.Swap(nil); err != nil {
		figure("last error", "%v", *err)
	}
	figure("settled connections that ended", "%d", f.dropped.Swap(0))
	left := 0
	for i := range f.left {
		left += bits.OnesCount64(f.left[i].Swap(0))
	}
	figure("times that a held list shrank", "%d", f.shrunk.Swap(0))
	mustBeZero(f.b, "instances that left a held list", left)
	mustBeZero(f.b, "lists that are not full", int(f.short.Load()))
	mustBeZero(f.b, "clients without a connection", len(f.on(away)))
}
