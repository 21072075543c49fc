package clitest_test

import (
	"io"
	"runtime"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestExecute_KeepsLittleOfACommandLine(t *testing.T) {
	const runs, most = 50, 250 << 10
	live := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before := live()
	for range runs {
		clitest.Execute(t.Context(), cli.NewRoot(allCommands()...), []string{"drain", "--help"}, io.Discard, io.Discard)
	}
	if each := (live() - before) / runs; each > most {
		t.Errorf("each run keeps %d KiB, want at most %d", each>>10, most>>10)
	}
}
