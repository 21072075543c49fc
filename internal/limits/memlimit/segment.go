package memlimit

import (
	"math"
	"runtime"
)

const (
	// idleMappings is what the data segment counts beyond resident memory: 72 MiB of the runtime's tables
	// that are hardly touched, and up to 28 MiB of heap that is returned to the system but stays mapped.
	idleMappings = 100 << 20
	// spareThreads is how many threads a busy node has beyond one for each core: those in system calls.
	spareThreads = 8
)

// residentUnder is the resident memory that a limit on the data segment leaves beside the stacks of
// threads. It is at least a quarter of the limit, so that a tight one does not become none.
func residentUnder(limit, stacks uint64) uint64 {
	if signed(limit) == math.MaxInt64 {
		return 0 // unlimited
	}
	return max(limit-min(limit, idleMappings+stacks), limit/4)
}

// threadStacks is what the C library maps for the stacks of a busy node's threads. Without cgo they are
// small and part of the heap.
func threadStacks() uint64 {
	if !withCgo {
		return 0
	}
	return uint64(runtime.GOMAXPROCS(0)+spareThreads) * threadStack()
}
