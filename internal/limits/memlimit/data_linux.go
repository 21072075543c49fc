package memlimit

import (
	"math"
	"syscall"
)

// dataLimit is the limit on the data segment, which on Linux includes the heap; 0 when it is unknown.
func dataLimit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_DATA, &limit) != nil {
		return 0
	}
	return limit.Cur
}

// threadStack is the size of a thread's stack in glibc: `ulimit -s`, or a default if that is unlimited.
func threadStack() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_STACK, &limit) != nil || limit.Cur == math.MaxUint64 {
		return 2 << 20
	}
	return limit.Cur
}
