//go:build linux

package perf

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

// BenchmarkInput reports the CPU time and the peak memory of commands that read hostile and large files.
func BenchmarkInput(b *testing.B) {
	program := binary(b)
	addr := nodes.Start(b, program, 1).Nodes()[0].HTTP
	aliases := "a0: &a0 [x,x,x,x,x,x,x,x,x]\n"
	for i := range 9 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 9))
	}
	nesting := "services: " + strings.Repeat("[", 50_000) + strings.Repeat("]", 50_000)
	diff, serve := []string{"diff", "--addr", addr, "-f"}, []string{"serve", "--check", "--config"}
	var smaller time.Duration
	for _, c := range []struct {
		name, text string
		args       []string
		instances  int
	}{
		{"aliases/diff", aliases, diff, 0}, {"aliases/serve", aliases, serve, 0},
		{"nesting/diff", nesting, diff, 0}, {"nesting/serve", nesting, serve, 0},
		{"instances/10000", "", diff, 10_000}, {"instances/100000", "", diff, 100_000},
	} {
		b.Run(c.name, func(b *testing.B) {
			file, want := filepath.Join(b.TempDir(), "input.yaml"), 2
			if c.instances > 0 {
				c.text, want = manifestOf(c.instances), 7
			}
			if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
				b.Fatal(err)
			}
			cpu := measureCommand(b, want, program, append(c.args, file))
			if c.instances > 0 && smaller > 0 {
				b.ReportMetric(float64(cpu)/float64(smaller), "cpu-ratio")
			} else if c.instances > 0 {
				smaller = cpu
			}
		})
	}
}

// measureCommand returns the mean CPU time. Linux counts this process's memory into the peak of a
// child that needs less.
func measureCommand(b *testing.B, code int, program string, args []string) (cpu time.Duration) {
	var peakKiB int64
	for b.Loop() {
		cmd := exec.Command(program, args...)
		if err := cmd.Run(); cmd.ProcessState.ExitCode() != code {
			b.Fatalf("%v, want exit code %d", err, code)
		}
		cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
		peakKiB = max(peakKiB, int64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss))
	}
	cpu /= time.Duration(b.N)
	b.ReportMetric(cpu.Seconds(), "cpu-s")
	b.ReportMetric(float64(peakKiB)*1024/1e6, "peak-MB")
	return cpu
}

// manifestOf lists instances as export does.
func manifestOf(instances int) string {
	var text strings.Builder
	text.WriteString("apiVersion: rollcall/v1\ninstances:\n")
	for i := range instances {
		fmt.Fprintf(&text, "  - namespace: public\n    group: DEFAULT_GROUP\n    service: s%d\n    cluster: DEFAULT\n    ip: \"10.%d.%d.%d\"\n"+
			"    port: 80\n    weight: 1\n    enabled: true\n    metadata:\n      zone: eu\n", i/10, i>>16, i>>8&255, i&255)
	}
	return text.String()
}
