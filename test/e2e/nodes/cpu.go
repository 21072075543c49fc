package nodes

import (
	"time"

	"github.com/prometheus/procfs"
)

// CPU is the processor time that the running node has used (Linux). It asks the kernel, so it
// does not wait for a busy node.
func (n *Node) CPU() (time.Duration, error) {
	proc, err := procfs.NewProc(n.process.cmd.Process.Pid)
	if err != nil {
		return 0, err
	}
	stat, err := proc.Stat()
	return time.Duration(stat.CPUTime() * float64(time.Second)), err
}
