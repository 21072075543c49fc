//go:build !linux

package memlimit

// dataLimit is 0: other systems do not count the heap towards the data segment.
func dataLimit() uint64 { return 0 }

func threadStack() uint64 { return 0 }
