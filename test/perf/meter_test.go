package perf

import (
	"flag"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

var (
	nodeFlags  = flag.String("node-flags", "", "further flags of the nodes in BenchmarkStorm")
	profileDir = flag.String("profiles", "", "directory for a CPU profile of each node in BenchmarkStorm")
	profileFor = flag.Duration("profile-for", 15*time.Second, "length of those profiles, from the kill")
)

// startThree starts three nodes with the default settings, args and -node-flags.
func startThree(b *testing.B, args ...string) *clientFleet {
	path := binary(b)
	return startOn(b, path, nodes.New(b, path, 3, args...))
}

func startOn(b *testing.B, path string, c *nodes.Cluster) *clientFleet {
	f := newClientFleet(b, path, c)
	f.AddArgs(strings.Fields(*nodeFlags)...)
	f.start()
	return f
}

// term is the highest term among nodes.
func (f *clientFleet) term(of []*nodes.Node) (highest int) {
	for _, n := range of {
		highest = max(highest, int(total(f.b, "rollcall_raft_term", n)))
	}
	return highest
}

// cpuSeconds is the CPU time that nodes have used.
func (f *clientFleet) cpuSeconds(of []*nodes.Node) (sum float64) {
	for _, n := range of {
		used, err := n.CPU()
		if err != nil {
			f.b.Fatalf("CPU time of %s: %v", n.ID, err)
		}
		sum += used.Seconds()
	}
	return sum
}

// meterCPU returns a function that describes the CPU time that nodes and this process have used since.
func (f *clientFleet) meterCPU(of []*nodes.Node) func() string {
	read := func() (servers, own float64) {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			f.b.Fatal(err)
		}
		return f.cpuSeconds(of), time.Duration(usage.Utime.Nano() + usage.Stime.Nano()).Seconds()
	}
	began := time.Now()
	serversBefore, ownBefore := read()
	return func() string {
		servers, own := read()
		servers, own, took := servers-serversBefore, own-ownBefore, time.Since(began).Seconds()
		return fmt.Sprintf("servers %.1f s, load %.1f s, in %.1f s: %.2f cores", servers, own, took, (servers+own)/took)
	}
}

// profile starts the CPU profiles that -profiles asks for, and returns what waits for them.
func (f *clientFleet) profile(name string, of []*nodes.Node) (wait func()) {
	if *profileDir == "" {
		return func() {}
	}
	var group errgroup.Group
	for _, n := range of {
		group.Go(func() error {
			return saveProfile(f.profiler[n], filepath.Join(*profileDir, name+"-"+n.ID+".pprof"))
		})
	}
	return func() {
		if err := group.Wait(); err != nil {
			f.b.Error(err)
			return
		}
		fmt.Printf("profiles: %s; %s leads\n", filepath.Join(*profileDir, name+"-*.pprof"), of[0].NamesLeader())
	}
}

func saveProfile(profiler, file string) error {
	client := http.Client{Timeout: *profileFor + patience}
	resp, err := client.Get(fmt.Sprintf("http://%s/debug/pprof/profile?seconds=%.0f", profiler, math.Ceil(profileFor.Seconds())))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("profile of %s: %d %s", profiler, resp.StatusCode, data)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o644)
}

// spread describes durations by their percentiles.
func spread(all []time.Duration) string { return spreadOf(all, len(all), "samples") }

// spreadOf describes the durations of some events, each of which may have several. Fewer than 100
// events have no percentiles.
func spreadOf(all []time.Duration, events int, what string) string {
	if len(all) == 0 {
		return "no " + what
	}
	ms := func(share float64) float64 { return millis(nearestRank(all, share)) }
	if events < 100 {
		return fmt.Sprintf("median %7.1f ms  slowest %7.1f ms  (%d %s)", ms(0.5), ms(1), events, what)
	}
	return fmt.Sprintf("p50 %7.1f ms  p99 %7.1f ms  max %7.1f ms  (%d %s)", ms(0.5), ms(0.99), ms(1), events, what)
}

func millis(d time.Duration) float64 { return 1000 * d.Seconds() }

// nearestRank is the duration that a share of all do not exceed. There is at least one.
func nearestRank(all []time.Duration, share float64) time.Duration {
	return slices.Sorted(slices.Values(all))[int(math.Ceil(share*float64(len(all))))-1]
}

// figure prints one line of a result.
func figure(name, format string, values ...any) {
	fmt.Printf("%-38s %s\n", name, fmt.Sprintf(format, values...))
}

// mustBeZero prints a count and fails the benchmark unless it is 0.
func mustBeZero(b *testing.B, name string, count int) {
	b.Helper()
	if figure(name, "%d (must be 0)", count); count != 0 {
		b.Errorf("%s: %d", name, count)
	}
}

// holdsWithin polls cond, and reports whether it became true in time.
func holdsWithin(d time.Duration, cond func() bool) bool {
	for end := time.Now().Add(d); !cond(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

// sleep is false if done is closed first.
func sleep(done <-chan struct{}, d time.Duration) bool {
	select {
	case <-done:
		return false
	case <-time.After(d):
		return true
	}
}
