package traffic

import (
	"fmt"
	"io"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

// BenchmarkHostDrain compares the CPU time of two drains of one address in 1,000 services: that of the node and of the command together.
func BenchmarkHostDrain(b *testing.B) {
	const host, standing = "--ip=127.9.0.1", "--inside=127.9.0.1/32"
	c := cluster.StartCalm(b, 1, nil)
	node := c.Leader()
	c.Until("the newest feature level", func() bool { return node.Node.State().FeatureLevel() == codec.Level })
	for service := range 1000 {
		for i := range 5 {
			node.MustRegister(fmt.Sprint("service-", service), fmt.Sprint("127.9.0.", i+1), 80, cluster.Lasting)
		}
	}
	run := func(args ...string) float64 {
		before := cpuSeconds(b)
		if code := cli.Execute(b.Context(), cli.NewRoot(Commands()...), append(args, "-A", "--addr", node.HTTP), io.Discard, io.Discard); code != cli.ExitOK {
			b.Fatalf("%s exits with %d", args, code)
		}
		return cpuSeconds(b) - before
	}
	costs := map[string]*turns.Series{host: {}, standing: {}}
	for b.Loop() {
		for _, target := range turns.Alternate(turns.Enough, host, standing) {
			costs[target].Add(run("drain", target, "--wait"))
			run("undrain", target)
		}
	}
	b.ReportMetric(costs[host].Over(*costs[standing]).Median(), "host/standing")
}

func cpuSeconds(b *testing.B) float64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
}
