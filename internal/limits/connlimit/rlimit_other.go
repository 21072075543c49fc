//go:build !unix

package connlimit

// Descriptors is 0: this system has no such limit.
func Descriptors() uint64 { return 0 }
