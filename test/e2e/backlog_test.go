package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// Java 1 starts its heartbeats before it registers, so after a pause both wait in the sockets. A 20404
// would make it register a second time, which can land after its application's deregistration.
func TestAllPaused_NoHeartbeatOvertakesItsRegistration(t *testing.T) {
	c := nodes.Start(t, binary, 1)
	node := c.Nodes()[0]
	node.Signal(syscall.SIGSTOP)
	resume := time.Now().Add(2500 * time.Millisecond)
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
			if err != nil || !strings.Contains(a.Body, `"code":10200`) && time.Since(resume) < 500*time.Millisecond {
				t.Errorf("heartbeat of %s: %d %s %v", in.IP, a.Status, a.Body, err)
			}
		})
	}
	pass(time.Until(resume))
	node.Signal(syscall.SIGCONT)
	requests.Wait()
}

// A node holds registrations back after its pause. An SDK that repeats one in the background may
// deregister meanwhile, on the same connection.
func TestAllPaused_NoDeregistrationOvertakesAHeldRegistration(t *testing.T) {
	t.Parallel()
	node := startWithGRPC(t, 1).Nodes()[0]
	client := grpcclient.Dial(t, node.GRPC)
	kinds := []string{"InstanceRequest", "PersistentInstanceRequest"} // each is also the name of its service
	call := func(kind, what string) {
		body, _ := json.Marshal(grpcclient.InstanceBody(kind, what, ownedIP, 8080))
		if got, err := client.Try(kind, body); err != nil || !strings.Contains(string(got.Body), `"resultCode":200`) {
			t.Errorf("%s, %s: %v, %v", kind, what, got, err)
		}
	}
	node.Signal(syscall.SIGSTOP)
	var calls sync.WaitGroup
	for _, kind := range kinds {
		calls.Go(func() { call(kind, "registerInstance") })
	}
	pass(3 * time.Second)
	node.Signal(syscall.SIGCONT)
	client.OK("HealthCheckRequest", "{}")
	pass(150 * time.Millisecond) // the registrations have reached their handlers
	for _, kind := range kinds {
		calls.Go(func() { call(kind, "deregisterInstance") })
	}
	calls.Wait()
	for _, kind := range kinds {
		if hosts, err := node.List(kind); err != nil || len(hosts) > 0 {
			t.Errorf("%s, after the deregistration: %v, %v", kind, hosts, err)
		}
	}
}
