//go:build !race

package main

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
)

func numberIn(t *testing.T, text, pattern string) int64 {
	t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		t.Fatalf("no %s in %s", pattern, text)
	}
	n, err := strconv.ParseInt(found[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// The kernel refuses memory by VmData, so what is mapped but not resident must fit beside the node's limit.
func TestServe_LeavesRoomForWhatUlimitCounts(t *testing.T) {
	const ulimit = 1 << 30
	log := new(lines)
	p := startProcess(t, fmt.Sprintf("ulimit -d %d; ", ulimit>>10), log)
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	if err != nil {
		t.Fatal(err)
	}
	idle := (numberIn(t, string(status), `VmData:\s*(\d+)`) - numberIn(t, string(status), `RssAnon:\s*(\d+)`)) << 10
	if limit := numberIn(t, log.String(), `memory_limit=(\d+)`); limit+idle > ulimit {
		t.Errorf("the node counts on %d MiB, but %d of %d MiB are mapped and not resident", limit>>20, idle>>20, ulimit>>20)
	}
}
