package cluster

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// watchLeaks notes the goroutines and descriptors that there are, and fails the test when
// it leaves more behind, after everything that it cleans up from here on. Others of the
// process's tests must not run at the same time.
func watchLeaks(t testing.TB) {
	t.Helper()
	// The runtime opens its poller with the first connection and keeps it.
	if l, err := net.Listen("tcp", "127.0.0.1:0"); err == nil {
		l.Close()
	}
	goroutines, before := goleak.IgnoreCurrent(), openDescriptors()
	t.Cleanup(func() {
		if t.Failed() {
			return // what a test left that gave up says nothing
		}
		deadline := time.Now().Add(wait.Patience)
		for pause := 20 * time.Millisecond; ; pause = min(2*pause, time.Second) {
			err := goleak.Find(goroutines)
			if err == nil {
				err = grown(before, openDescriptors())
			}
			if err == nil {
				return
			}
			if time.Now().After(deadline) {
				t.Errorf("left behind: %v", err)
				return
			}
			time.Sleep(pause)
		}
	})
}

// grown says which kinds of descriptors there are more of.
func grown(before, now map[string]int) error {
	var more []string
	for kind, n := range now {
		if n > before[kind] {
			more = append(more, fmt.Sprintf("%d %s, there were %d", n, kind, before[kind]))
		}
	}
	if more != nil {
		return fmt.Errorf("open descriptors: %s", strings.Join(more, "; "))
	}
	return nil
}

// openDescriptors counts this process's open descriptors by their kind: socket, pipe and so
// on, or the name of a file. Those of the system are missing where it does not tell (other than Linux).
func openDescriptors() map[string]int {
	kinds := systemDescriptors()
	if network := memnet.Current(); network != nil {
		if kinds == nil {
			kinds = map[string]int{}
		}
		kinds["socket in memory"] = network.Sockets()
	}
	return kinds
}

func systemDescriptors() map[string]int {
	const dir = "/proc/self/fd"
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil
	}
	kinds := map[string]int{}
	for _, e := range entries {
		to, err := os.Readlink(filepath.Join(dir, e.Name()))
		if err != nil {
			continue // the one that the directory was read by
		}
		kind, _, numbered := strings.Cut(to, ":[")
		if !numbered {
			kind = filepath.Base(to)
		}
		kinds[kind]++
	}
	return kinds
}

// Descriptors is how many files and sockets this process has open; 0 where the system does
// not tell.
func Descriptors() (n int) {
	for _, of := range openDescriptors() {
		n += of
	}
	return n
}
