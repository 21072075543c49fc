package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// startWithGRPC starts nodes whose gRPC addresses stay across restarts, and waits until they are ready.
func startWithGRPC(t *testing.T, size int, args ...string) *nodes.Cluster {
	c := nodes.New(t, binary, size, args...)
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	return c
}

// consumer holds the lists that a subscriber was pushed, as text.
type consumer struct {
	t      *testing.T
	client *grpcclient.Client
	// lists are all lists of each service, the oldest first.
	lists map[string][]string
}

func subscribe(t *testing.T, n *nodes.Node, services ...string) *consumer {
	c := &consumer{t: t, client: grpcclient.Dial(t, n.GRPC), lists: map[string][]string{}}
	for _, service := range services {
		c.take(c.client.Subscribe(service, ""))
	}
	return c
}

func (c *consumer) take(list grpcclient.Object) {
	var hosts []string
	for _, host := range list["hosts"].([]any) {
		h := host.(grpcclient.Object)
		hosts = append(hosts, fmt.Sprintf("%v w%v %v", h["ip"], h["weight"], h["metadata"]))
	}
	service := list["name"].(string)
	c.lists[service] = slices.Compact(append(c.lists[service], strings.Join(hosts, ", ")))
}

// history is every list of a service so far.
func (c *consumer) history(service string) []string {
	for len(c.client.Pushes) > 0 {
		var push struct{ ServiceInfo grpcclient.Object }
		if err := json.Unmarshal((<-c.client.Pushes).Body, &push); err != nil {
			c.t.Fatal(err)
		}
		if push.ServiceInfo != nil {
			c.take(push.ServiceInfo)
		}
	}
	return c.lists[service]
}

func (c *consumer) list(service string) string {
	all := c.history(service)
	return all[len(all)-1]
}

// await waits until the consumer holds a list, and returns how long that took.
func (c *consumer) await(service, want string) time.Duration {
	c.t.Helper()
	return wait.Within(c.t, wait.Patience, fmt.Sprintf("%s as %q", service, want),
		func() bool { return c.list(service) == want }, func() string { return fmt.Sprintf("%q", c.history(service)) })
}

// wantHistory checks that the consumer was told of exactly these lists.
func (c *consumer) wantHistory(service string, want ...string) {
	c.t.Helper()
	c.await(service, want[len(want)-1])
	if got := c.history(service); !slices.Equal(got, want) {
		c.t.Errorf("%s was %q, want %q", service, got, want)
	}
}

// registerWith registers an instance with metadata over gRPC.
func registerWith(client *grpcclient.Client, service, ip string, metadata grpcclient.Object) {
	body := grpcclient.InstanceBody(service, "registerInstance", ip, 8080)
	body["instance"].(grpcclient.Object)["metadata"] = metadata
	client.OK("InstanceRequest", body)
}

// call makes an HTTP request with a User-Agent and returns the body. It must succeed.
func call(t *testing.T, n *nodes.Node, agent, method, target string) string {
	t.Helper()
	body, err := harness.Fetch(t.Context(), http.DefaultClient, method, "http://"+n.HTTP+target, "", "User-Agent", agent, "Connection", "close")
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}
