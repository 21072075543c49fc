package memnet

import (
	"bytes"
	"os"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// networks maps the number of a bubble to its *Network.
var networks sync.Map

// start is when the clock of Test begins. That of synctest, in 2000, is before the past dates of fixtures.
var start = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

func init() {
	sockets.Substitute = func() sockets.Network {
		if n := Current(); n != nil {
			return n
		}
		return nil
	}
}

// collectLess lasts for the process. Each start of a node allocates megabytes, of which little stays.
// A process that has chosen its own pace keeps it.
var collectLess = sync.OnceFunc(func() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
})

// Test is synctest.Test with a new network for the bubble: whatever its goroutines open through package
// sockets is in memory. Other bubbles and goroutines outside are not affected. Its clock begins in 2026.
func Test(t *testing.T, f func(t *testing.T)) {
	t.Helper()
	collectLess()
	defer spareRaceDetector()()
	var id string
	defer func() { networks.Delete(id) }() // no sooner: goroutines may outlive the test's cleanups
	synctest.Test(t, func(t *testing.T) {
		if id = bubble(); id == "" {
			t.Fatal("memnet: this release of Go does not name the bubble in a goroutine's stack trace")
		}
		time.Sleep(time.Until(start))
		networks.Store(id, new(Network))
		f(t)
	})
}

// Current returns the network of the calling goroutine, nil outside of Test.
func Current() *Network {
	n, _ := networks.Load(bubble())
	network, _ := n.(*Network)
	return network
}

// bubble is the number of the calling goroutine's bubble, or empty. The runtime tells it only in the head of
// a stack trace: "goroutine 7 [running, synctest bubble 2]:".
func bubble() string {
	trace := make([]byte, 128)
	head, _, _ := bytes.Cut(trace[:runtime.Stack(trace, false)], []byte("\n"))
	_, rest, _ := bytes.Cut(head, []byte("synctest bubble "))
	return string(rest[:len(rest)-len(bytes.TrimLeft(rest, "0123456789"))])
}
