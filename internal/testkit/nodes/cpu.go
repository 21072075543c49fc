package nodes

import (
	"time"

	"github.com/prometheus/procfs"
)

// CPU is the processor time that the running node has used (Linux). It asks the kernel, so it
// does not wait for a busy node.
func (n *Node) CPU() (time.Duration, error) {
	stat, err := n.stat()
	return time.Duration(stat.CPUTime() * float64(time.Second)), err
}

func (n *Node) stat() (procfs.ProcStat, error) {
	proc, err := procfs.NewProc(n.process.PID())
	if err != nil {
		return procfs.ProcStat{}, err
	}
	return proc.Stat()
}
