//go:build unix

package busy

import (
	"syscall"
	"time"
)

// CPU implements Scheduler.
func (*Runtime) CPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // it fails only for wrong arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
