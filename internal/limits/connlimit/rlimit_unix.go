//go:build unix

package connlimit

import "syscall"

// Descriptors is how many files and sockets this process may have open, 0 when there is no
// limit or none can be told. The runtime has raised the soft limit to the hard one.
func Descriptors() uint64 {
	var r syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &r) != nil {
		return 0
	}
	return uint64(r.Cur)
}
