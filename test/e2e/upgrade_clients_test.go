//go:build upgrade

package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Six gRPC applications provide and consume one service and listen to one configuration. The earlier version drains
// three of them. No list may change until this build ends the drains, and each listener must get every content in order.
func TestUpgrade_ClientsKeepTheirListsDrainsAndConfigurations(t *testing.T) {
	t.Parallel()
	s := newShop(t)
	s.start(1, "orders")
	s.must(*previous, "", "drain orders 127.0.0.1:4")
	s.must(*previous, "", "drain orders 127.0.0.1:5 --for 1h --reason upgrade")
	s.setEnabled(6, false)
	s.awaitLists("orders", 1, 2, 3)
	s.freezeLists(true)

	s.upgrade()
	pass(shopSessionTTL + 2*time.Second) // the end of an old session must take no instance or drain with it
	s.publish(s.c.Leader())
	s.awaitClients()

	s.freezeLists(false)
	s.must(binary, "", "drain orders 127.0.0.1:4 --undo")
	s.must(binary, "", "drain orders 127.0.0.1:5 --undo")
	s.setEnabled(6, true)
	s.awaitLists("orders", 1, 2, 3, 4, 5, 6)
}

const shopSessionTTL = 15 * time.Second

// shop is the applications of a cluster. The content of their configuration counts its publishes.
type shop struct {
	workplace
	c         *nodes.Cluster
	apps      []*shopApp
	published int
}

func newShop(t *testing.T) *shop {
	c := nodes.New(t, binary, 3, "--session-ttl", shopSessionTTL.String())
	return &shop{workplace: workplace{t: t, dir: t.TempDir(), addr: c.Nodes()[0].HTTP}, c: c}
}

// start runs the nodes with the earlier version, and gives each a Java and a Go application. Python's redo would make
// each restart take 30 s. The applications have consecutive ports, and each provides and consumes all the services.
func (s *shop) start(firstPort int, services ...string) {
	var addrs []string
	for _, n := range s.c.Nodes() {
		n.GRPC = s.c.FreeAddress()
		n.Command = []string{*previous, "--grpc-addr", n.GRPC}
		n.Start()
		addrs = append(addrs, n.GRPC)
	}
	s.reachLevel(*previousLevel)
	s.publish(s.c.Leader())
	var ports []int
	for i, sdk := range slices.Repeat([]sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go}, len(addrs)) {
		port := firstPort + i
		a := &shopApp{t: s.t, name: sdk.Name + " application " + strconv.Itoa(port), ports: map[string][]int{}}
		a.start(sdkmodel.Options{SDK: sdk, Nodes: addrs, Seed: i, Observer: a}, port, services)
		s.apps = append(s.apps, a)
		ports = append(ports, port)
	}
	s.awaitClients()
	for _, service := range services {
		s.awaitLists(service, ports...)
	}
}

// upgrade restarts each node with this build, and publishes while the node is down.
func (s *shop) upgrade() {
	for _, n := range rollOrder(s.c) {
		n.Signal(syscall.SIGTERM)
		n.Exit(wait.Patience)
		s.publish(s.c.Leader())
		n.Command = nil
		n.Start()
		s.c.WaitReady(s.c.Nodes()...)
		s.awaitClients()
	}
	s.reachLevel(fsm.Level)
}

func (s *shop) reachLevel(level int) {
	s.c.WaitReady(s.c.Nodes()...)
	for _, n := range s.c.Nodes() {
		s.c.Until("the feature level on "+n.ID, func() bool { return featureLevel(s.t, n) == level })
	}
}

func (s *shop) publish(n *nodes.Node) {
	s.published++
	s.send(n, http.MethodPost, "/nacos/v1/cs/configs", url.Values{"group": {"shop"}, "dataId": {"count"}, "content": {strconv.Itoa(s.published)}})
}

// setEnabled drains as a Nacos deployment's hook does.
func (s *shop) setEnabled(port int, enabled bool) {
	s.send(s.c.Leader(), http.MethodPut, "/nacos/v1/ns/instance",
		url.Values{"serviceName": {"orders"}, "ip": {"127.0.0.1"}, "port": {strconv.Itoa(port)}, "enabled": {strconv.FormatBool(enabled)}})
}

func (s *shop) send(n *nodes.Node, method, path string, form url.Values) {
	a, err := n.Send(s.t.Context(), method, path, form)
	if err != nil || a.Status != http.StatusOK {
		s.t.Fatalf("%s %s %v on %s: %d %s %v", method, path, form, n.ID, a.Status, a.Body, err)
	}
}

func (s *shop) awaitClients() {
	for _, a := range s.apps {
		s.c.Until(a.name+" is connected and has the last content", func() bool {
			_, _, settled := a.naming.Settled()
			return settled && a.heldContent() == s.published
		})
	}
}

func (s *shop) awaitLists(service string, want ...int) {
	for _, a := range s.apps {
		s.c.Until(fmt.Sprintf("%s holds the ports %v of %s", a.name, want, service), func() bool {
			return slices.Equal(a.heldPorts(service), want)
		})
	}
}

func (s *shop) freezeLists(frozen bool) {
	for _, a := range s.apps {
		a.mu.Lock()
		a.frozen = frozen
		a.mu.Unlock()
	}
}

// shopApp is one application, and judges what its SDK delivers.
type shopApp struct {
	t      *testing.T
	name   string
	naming *sdkmodel.Naming

	mu      sync.Mutex
	ports   map[string][]int // of the instances that serve, by service and sorted
	frozen  bool             // a change of ports fails the test
	content int
}

func (a *shopApp) start(o sdkmodel.Options, port int, services []string) {
	a.naming = sdkmodel.StartNaming(o)
	a.t.Cleanup(a.naming.Close)
	for _, service := range services {
		if err := a.naming.Register(service, sdkmodel.Instance{IP: "127.0.0.1", Port: port}); err != nil {
			a.t.Fatal(err)
		}
		if err := a.naming.Subscribe(service); err != nil {
			a.t.Fatal(err)
		}
	}
	configs := sdkmodel.StartConfigs(o)
	a.t.Cleanup(configs.Close)
	configs.Listen("shop", "count", a.changed)
}

func (a *shopApp) heldPorts(service string) []int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.ports[service]
}

func (a *shopApp) heldContent() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.content
}

func (a *shopApp) changed(content string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.content++
	if content != strconv.Itoa(a.content) {
		a.t.Errorf("%s got the content %q, want %d", a.name, content, a.content)
	}
}

// Failed ignores the attempts that meet a stopped node.
func (*shopApp) Failed(sdkmodel.Step, error) {}

func (a *shopApp) Listed(service string, body []byte) {
	var list struct {
		ServiceInfo struct {
			Hosts []struct {
				Port             int
				Enabled, Healthy bool
			}
		}
	}
	if err := json.Unmarshal(body, &list); err != nil {
		a.t.Error(err)
	}
	var ports []int
	for _, h := range list.ServiceInfo.Hosts {
		if h.Enabled && h.Healthy {
			ports = append(ports, h.Port)
		}
	}
	slices.Sort(ports)
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.frozen && !slices.Equal(ports, a.ports[service]) {
		a.t.Errorf("the list of %s in %s changed from the ports %v to %v", service, a.name, a.ports[service], ports)
	}
	a.ports[service] = ports
}
