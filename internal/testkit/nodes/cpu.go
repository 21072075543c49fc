package nodes

import (
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// CPU is the processor time that the running node has used (Linux). It asks the kernel, so it
// does not wait for a busy node.
func (n *Node) CPU() (time.Duration, error) {
	clock := ^int32(n.process.PID())<<3 | 2 // as clock_getcpuclockid makes it; /proc counts only in steps of 10 ms
	var used unix.Timespec
	err := unix.ClockGettime(clock, &used)
	return time.Duration(used.Nano()), err
}

func (n *Node) stat() (procfs.ProcStat, error) {
	proc, err := procfs.NewProc(n.process.PID())
	if err != nil {
		return procfs.ProcStat{}, err
	}
	return proc.Stat()
}
