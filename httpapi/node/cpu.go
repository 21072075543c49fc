package node

import (
	"sync"
	"time"

	"github.com/prometheus/procfs"
)

// cpuPause is the least time between two looks at the processors: a share over less says
// little.
const cpuPause = time.Second

// CPU tells how busy the processors of the machine are. The zero value is ready; it is safe
// for concurrent use.
type CPU struct {
	mu          sync.Mutex
	at          time.Time
	busy, total float64
	used        float64
}

// Used is the share of the processors that was in use since a look that is a second old at
// least, at the first since the machine started; -1 where it cannot be read.
func (c *CPU) Used() float64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if now := time.Now(); c.at.IsZero() || now.Sub(c.at) >= cpuPause {
		c.at = now
		if stat, ok := fromProc(procfs.FS.Stat); ok {
			c.look(stat.CPUTotal)
		} else {
			c.used = -1
		}
	}
	return c.used
}

// look takes the seconds that all processors have spent. Those of guests are part of User and Nice.
func (c *CPU) look(s procfs.CPUStat) {
	busy := s.User + s.Nice + s.System + s.IRQ + s.SoftIRQ + s.Steal
	total := busy + s.Idle + s.Iowait
	if total > c.total && busy >= c.busy {
		c.used = min((busy-c.busy)/(total-c.total), 1)
	}
	c.busy, c.total = busy, total
}
