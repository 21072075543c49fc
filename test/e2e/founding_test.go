package e2e

import (
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// A paused process hears no member, so the pause must not count as its wait before founding a cluster.
func TestEmptiedFounder_PausedDuringItsWaitRejoins(t *testing.T) {
	t.Parallel()
	c := nodes.Start(t, binary, 3)
	first, others := c.Nodes()[0], c.Nodes()[1:]
	kept := nodes.Instance{Service: "kept", IP: "127.0.0.1", Port: 80}.Lasting()
	first.MustRegister(kept)
	for _, n := range others {
		n.Signal(syscall.SIGSTOP) // or one might reach it before its pause
	}
	first.Kill()
	first.Wipe()
	first.Expect, first.Join = 1, first.Peer
	trace := first.Trace()
	first.Start()
	c.Until("the start of the wait", func() bool { return trace.Logged("looking for the cluster") })
	pass(50 * time.Millisecond)
	first.Signal(syscall.SIGSTOP)
	pass(4500 * time.Millisecond) // longer than the wait
	for _, n := range c.Nodes() {
		n.Signal(syscall.SIGCONT)
	}
	c.Until("the old instance on the emptied node", func() bool {
		if trace.Logged("forming a new cluster") {
			t.Fatal("it founded a second cluster")
		}
		return first.Keys(kept.Service)[kept.Key()]
	})
}
