package e2e

import (
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

// A leader that was paused lacks what its successor registered. If it responded 20404 to the
// heartbeats that waited for it, their clients would register again and so undo a drain.
func TestLeaderPaused_CallsNoInstanceUnknownWhenItGoesOn(t *testing.T) {
	c := nodes.Start(t, binary, 3)
	for round := range either(3, 20) {
		c.WaitReady(c.Nodes()...)
		old := c.Leader()
		old.Signal(syscall.SIGSTOP)
		in := nodes.Instance{Service: "svc", IP: "127.9.0." + strconv.Itoa(round+1), Port: 80}.Lasting()
		c.Until("a registration while the leader is paused", func() bool {
			a, err := c.Others(old)[0].Register(in)
			return err == nil && a.OK()
		})
		var beats sync.WaitGroup
		var unknown atomic.Int64
		for range 32 {
			beats.Go(func() {
				a, err := old.Do(http.MethodPut, "/instance/beat", in.Form())
				switch {
				case err != nil:
					t.Errorf("round %d: no response to a heartbeat: %v", round, err)
				case strings.Contains(a.Body, "20404"):
					unknown.Add(1)
				}
			})
		}
		pass(200 * time.Millisecond) // until they wait in the node's sockets
		old.Signal(syscall.SIGCONT)
		beats.Wait()
		if n := unknown.Load(); n > 0 {
			t.Errorf("round %d: %d of 32 heartbeats of a registered instance got 20404", round, n)
		}
	}
}
