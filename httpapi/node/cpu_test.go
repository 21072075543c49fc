package node

import (
	"testing"

	"github.com/prometheus/procfs"
)

func TestCPU_SharesOfTime(t *testing.T) {
	t.Parallel()
	var c CPU
	for _, step := range []struct {
		spent procfs.CPUStat
		want  float64
	}{
		{procfs.CPUStat{User: 10, System: 10, Idle: 80}, .2},
		{procfs.CPUStat{User: 60, System: 10, Idle: 130}, .5},
		{procfs.CPUStat{User: 60, System: 10, Idle: 130}, .5}, // no time has passed
		{procfs.CPUStat{User: 60, System: 10, Idle: 180, Iowait: 50}, 0},
	} {
		if c.look(step.spent); c.used != step.want {
			t.Errorf("after %v: %v, want %v", step.spent, c.used, step.want)
		}
	}
	if used := new(CPU).Used(); used != -1 && (used < 0 || used > 1) {
		t.Errorf("this machine: %v", used)
	}
}
