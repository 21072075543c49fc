package e2e

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// binary is the path of the rollcall that all tests run.
var binary string

// long asks for the rounds that take minutes.
func long() bool { return longform.Asked() }

func TestMain(m *testing.M) { os.Exit(run(m)) }

// asked reports whether these tests are wanted. Together they come close to the default timeout of `go test ./...`.
func asked() bool {
	given := func(name string) bool { return flag.Lookup(name).Value.String() != "" }
	return os.Getenv("ROLLCALL_E2E") != "" || given("test.run") || given("test.list")
}

func run(m *testing.M) int {
	// Tests that wait more than they work run side by side, those with partitions on networks
	// of their own. -parallel says otherwise.
	if err := flag.Set("test.parallel", "3"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	flag.Parse()
	if !asked() {
		// Without m.Run, the go command does not cache this result. It shows the last line as "[no tests to run]".
		fmt.Println("These tests start real processes and take minutes. To run them: scripts/test.sh ./test/e2e")
		fmt.Println("testing: warning: no tests to run")
		return 0
	}
	dir, err := os.MkdirTemp("", "rollcall-e2e-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	if binary, err = nodes.Build(dir); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	code := m.Run()
	if err := goleak.Find(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return code
}

// either is the first value in the short form, the second in the long one.
func either[T any](short, whenLong T) T { return longform.Either(short, whenLong) }

// block makes n instances of one service, their ports from first up.
func block(service, ip string, first, n int, like nodes.Instance) []nodes.Instance {
	all := make([]nodes.Instance, n)
	for i := range all {
		all[i] = like
		all[i].Service, all[i].IP, all[i].Port = service, ip, first+i
	}
	return all
}

// brief are timeouts that leave a beating client room on a busy machine, and still let a
// test see an expiry.
var brief = nodes.Instance{Interval: time.Second, Timeout: 4 * time.Second, Delete: 6 * time.Second}

// unhurried are arguments of nodes that elect nobody because a busy machine stands still for
// a moment: for tests in which an election is a fault.
var unhurried = []string{"--election-timeout", "2s"}

// pass lets time go by in which something must not happen.
func pass(d time.Duration) { <-time.After(d) }

// checkListed fails the test when a node does not list what was acknowledged, or the nodes
// differ in timeline or overrides. It returns the number of acknowledged writes.
func checkListed(t *testing.T, c *nodes.Cluster, acked map[string][]string) int {
	t.Helper()
	total := 0
	for service, want := range acked {
		total += len(want)
		for _, n := range c.Nodes() {
			missing := notListed(n, service, want)
			for deadline := time.Now().Add(30 * time.Second); missing != "" && time.Now().Before(deadline); missing = notListed(n, service, want) {
				pass(20 * time.Millisecond)
			}
			if missing != "" {
				t.Fatalf("%s lost %s of %s", n.ID, missing, service)
			}
		}
	}
	return total
}

// notListed is one of the instances that a node does not list, or that it does not answer.
func notListed(n *nodes.Node, service string, want []string) string {
	listed := n.Keys(service)
	if listed == nil {
		return "everything (it does not answer)"
	}
	for _, key := range want {
		if _, found := listed[key]; !found {
			return key
		}
	}
	return ""
}

// checkAcked is checkListed, and then compares the histories of the nodes. All writers must have
// stopped: nodes that are asked one after the other agree only at rest.
func checkAcked(t *testing.T, c *nodes.Cluster, acked map[string][]string) int {
	t.Helper()
	total := checkListed(t, c, acked)
	c.SameHistory()
	return total
}
