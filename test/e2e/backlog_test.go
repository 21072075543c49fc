package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// Java 1 starts its heartbeats before it registers, so after a pause both wait in the sockets. A 20404
// would make it register a second time, which can land after its application's deregistration.
func TestAllPaused_NoHeartbeatOvertakesItsRegistration(t *testing.T) {
	c := nodes.Start(t, binary, 1)
	node := c.Nodes()[0]
	node.Signal(syscall.SIGSTOP)
	var resumed atomic.Pointer[time.Time]
	var requests sync.WaitGroup
	for i := range 8 {
		in := nodes.Instance{Service: "svc", IP: fmt.Sprintf("127.9.0.%d", i+1), Port: 80}.Lasting()
		requests.Go(func() {
			if a, err := node.Register(in); err != nil || !a.OK() {
				t.Errorf("registration of %s: %d %s %v", in.IP, a.Status, a.Body, err)
			}
		})
		requests.Go(func() {
			a, err := node.Do(http.MethodPut, "/instance/beat", in.Form())
			// The node waits half a second for the registration, which a stalled disk may outlast.
			waited := strings.Contains(a.Body, `"code":20404`) && time.Since(*resumed.Load()) >= 500*time.Millisecond
			if err != nil || !strings.Contains(a.Body, `"code":10200`) && !waited {
				t.Errorf("heartbeat of %s: %d %s %v", in.IP, a.Status, a.Body, err)
			}
		})
	}
	pass(2500 * time.Millisecond)
	resumed.Store(new(time.Now()))
	node.Signal(syscall.SIGCONT)
	requests.Wait()
}

// The calls that waited out a pause are handled at once, and registrations are held back. An SDK that
// repeats a registration in the background may have sent a deregistration before or after it.
func TestAllPaused_TheCallThatWasSentLastCounts(t *testing.T) {
	t.Parallel()
	node := startWithGRPC(t, 1).Nodes()[0]
	client := grpcclient.Dial(t, node.GRPC)
	type pair struct{ kind, first, last string }
	services := map[string]pair{}
	for i := range 8 {
		for _, kind := range []string{"InstanceRequest", "PersistentInstanceRequest"} {
			services[fmt.Sprint("gone-", kind, i)] = pair{kind, "registerInstance", "deregisterInstance"}
			services[fmt.Sprint("back-", kind, i)] = pair{kind, "deregisterInstance", "registerInstance"}
		}
	}
	var calls sync.WaitGroup
	send := func(service, kind, what string) {
		body, _ := json.Marshal(grpcclient.InstanceBody(service, what, ownedIP, 8080))
		calls.Go(func() {
			if got, err := client.Try(kind, body); err != nil || !strings.Contains(string(got.Body), `"resultCode":200`) {
				t.Errorf("%s, %s: %v, %v", service, what, got, err)
			}
		})
	}
	node.Signal(syscall.SIGSTOP)
	for service, p := range services {
		send(service, p.kind, p.first)
	}
	pass(2 * time.Second)
	for service, p := range services {
		send(service, p.kind, p.last)
	}
	pass(time.Second)
	node.Signal(syscall.SIGCONT)
	calls.Wait()
	for service, p := range services {
		if hosts, err := node.List(service); err != nil || (len(hosts) == 1) != (p.last == "registerInstance") {
			t.Errorf("%s, after %s: %v, %v", service, p.last, hosts, err)
		}
	}
}
