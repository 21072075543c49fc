package memlimit

import "syscall"

// dataLimit is the limit on the data segment, which on Linux includes the heap; 0 when it is unknown.
func dataLimit() uint64 {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_DATA, &limit) != nil {
		return 0
	}
	return limit.Cur
}
