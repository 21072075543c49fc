package breadth

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// The usual size. A site multiplies these by its scale.
const (
	usualServices = 500
	usualConfigs  = 1000
	usualAccounts = 50
	usualClients  = 300
)

// These are the same at every size.
const (
	namespaces    = 10
	perService    = 10
	subscriptions = 10
	listeners     = 3
)

// crowdedHost has an instance in every fifth service. Each other host has at most ten instances and one client.
const crowdedHost = "127.9.0.1"

// patience bounds a command or a request.
const patience = 10 * time.Minute

// site is a filled node, with a folder in which its commands run.
type site struct {
	b      *testing.B
	binary string
	scale  int
	node   *nodes.Node
	dir    string
	// profiler is the node's --debug-addr.
	profiler string
	// turn differs from run to run, for operations that need a new name or content.
	turn int
	// ids has the values that only the node can tell, by placeholder.
	ids map[string]string
	// scrape is the memory that one reading of the metrics allocates.
	scrape float64
}

func newSite(b *testing.B, binary string, scale int) *site {
	c := nodes.New(b, binary, 1)
	s := &site{b: b, binary: binary, scale: scale, node: c.Nodes()[0], dir: b.TempDir(), profiler: c.FreeAddress(), ids: map[string]string{}}
	s.node.GRPC = c.FreeAddress()
	c.AddArgs(c.AdminFlag(), "--debug-addr", s.profiler)
	s.node.Start()
	c.WaitReady(s.node)
	c.Until("the feature level", func() bool { return s.node.Get(b.Context(), "/standing-drain/plan?select=all", new(struct{})) == nil })

	s.writeSettings()
	s.must("apply -f settings.yaml --yes")
	s.writeAccounts("")
	s.must("import accounts.sql --accounts --yes") // apply would hash a random password for each user
	s.writeDump("all.sql", s.configs(), namespace)
	s.must("configs import all.sql --yes")
	s.each(s.services()*perService, s.register)
	s.each(s.services(), s.registerPersistent)
	s.each(usualClients*scale, s.connect)
	s.noteClient()

	first := s.counters()
	s.scrape = s.counters().allocated - first.allocated
	return s
}

func (s *site) services() int { return usualServices * s.scale }
func (s *site) configs() int  { return usualConfigs * s.scale }

// namespace is that of the n-th service, client or configuration.
func namespace(n int) string { return fmt.Sprint("ns", n%namespaces) }

func host(n int) string { return fmt.Sprintf("127.1.%d.%d", n/250, n%250+1) }

func (s *site) check(err error) {
	s.b.Helper()
	if err != nil {
		s.b.Fatal(err)
	}
}

func (s *site) each(n int, do func(i int) error) {
	var group errgroup.Group
	group.SetLimit(64)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	s.check(group.Wait())
}

// register makes the n-th instance, which outlives the run without a heartbeat. It leaves out those of the clients.
func (s *site) register(n int) error {
	service, replica := n/perService, n%perService
	if replica == 0 && service < usualClients*s.scale {
		return nil
	}
	ip := host((service + replica*namespaces) % s.services())
	if replica == perService-1 && service/namespaces%5 == 0 {
		ip = crowdedHost
	}
	metadata := fmt.Sprintf(`{"zone":"z%d","version":"1.%d","preserved.heart.beat.timeout":"10800000","preserved.ip.delete.timeout":"14400000"}`, replica%3, replica%2)
	return s.post(url.Values{
		"namespaceId": {namespace(service)}, "serviceName": {fmt.Sprint("service-", service)},
		"ip": {ip}, "port": {strconv.Itoa(8000 + replica)}, "metadata": {metadata},
	})
}

// registerPersistent makes the n-th instance of the namespace legacy, whose services have no probes.
func (s *site) registerPersistent(n int) error {
	return s.post(url.Values{
		"namespaceId": {"legacy"}, "serviceName": {fmt.Sprint("store-", n/perService)},
		"ip": {fmt.Sprint("127.2.0.", 1+n%perService)}, "port": {"5432"}, "ephemeral": {"false"},
	})
}

func (s *site) post(instance url.Values) error {
	a, err := s.node.Send(s.b.Context(), http.MethodPost, nodes.NS+"/instance", instance)
	if err == nil && !a.OK() {
		err = fmt.Errorf("register %s: %d %s", instance.Encode(), a.Status, a.Body)
	}
	return err
}

// connect starts the n-th client. It is an instance of the n-th service, and uses others of that namespace.
func (s *site) connect(n int) error {
	changed := make(chan string, 2*listeners)
	conn, err := light.Dial(s.b.Context(), light.LightOptions{
		Addr: s.node.GRPC, Module: "naming", Source: netip.MustParseAddr(host(n)), Timeout: patience,
		Pushed: func(kind string, body []byte) {
			if kind == "ConfigChangeNotifyRequest" {
				changed <- string(light.Field(body, "dataId"))
			}
		},
	})
	if err != nil {
		return err
	}
	c := client{conn, namespace(n)}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		c.follow(changed)
	}()
	s.b.Cleanup(func() {
		conn.Close()
		<-ended
	})

	err = c.publish(n)
	for k := 1; k <= subscriptions && err == nil; k++ {
		err = c.subscribe((n + k*namespaces) % s.services())
	}
	for k := 0; k < listeners && err == nil; k++ {
		err = c.listen(dataID((n + k*namespaces) % s.configs()))
	}
	return err
}

func (s *site) noteClient() {
	var clients struct{ Items []struct{ ID string } }
	s.check(s.node.Get(s.b.Context(), "/clients?ip="+host(1), &clients))
	s.ids["{client}"] = clients.Items[0].ID
}

// pollOnce makes a poller in each namespace, which is late for the next change.
func (s *site) pollOnce() {
	for n := range namespaces {
		target := fmt.Sprintf("http://%s%s/instance/list?namespaceId=%s&serviceName=service-%d", s.node.HTTP, nodes.NS, namespace(n), n)
		_, err := harness.Fetch(s.b.Context(), http.DefaultClient, http.MethodGet, target, "", "User-Agent", "Nacos-Java-Client:v1.4.1")
		s.check(err)
	}
}

// draft stores a draft of a new content, and notes its id.
func (s *site) draft() {
	s.writeConfig()
	s.must("configs set drafted.yaml -n ns1 -f one.yaml --draft")
	var drafts struct{ Items []struct{ ID json.Number } }
	s.check(s.node.Get(s.b.Context(), "/configs/drafts?limit=1", &drafts))
	s.ids["{draft}"] = drafts.Items[0].ID.String()
}

// client is a gRPC connection that stays in one namespace.
type client struct {
	conn      *light.Light
	namespace string
}

func (c client) call(kind, format string, values ...any) ([]byte, error) {
	return c.conn.Call(kind, fmt.Appendf(nil, format, values...))
}

func (c client) publish(n int) error {
	_, err := c.call("InstanceRequest", `{"namespace":%q,"serviceName":"service-%d","groupName":"DEFAULT_GROUP","type":"registerInstance",`+
		`"instance":{"ip":%q,"port":8000,"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{"zone":"z0","version":"1.0"}}}`,
		c.namespace, n, host(n))
	return err
}

func (c client) subscribe(service int) error {
	_, err := c.call("SubscribeServiceRequest", `{"namespace":%q,"serviceName":"service-%d","groupName":"DEFAULT_GROUP","subscribe":true}`, c.namespace, service)
	return err
}

// listen reads a configuration, and tells the node what it holds.
func (c client) listen(dataID string) error {
	const key = `"tenant":%q,"group":"DEFAULT_GROUP","dataId":%q`
	body, err := c.call("ConfigQueryRequest", "{"+key+"}", c.namespace, dataID)
	if err != nil {
		return err
	}
	checksum := light.Field(body, "md5")
	_, err = c.call("ConfigBatchListenRequest", `{"listen":true,"configListenContexts":[{`+key+`,"md5":%q}]}`, c.namespace, dataID, checksum)
	return err
}

// follow reads each configuration that has changed, until the connection ends.
func (c client) follow(changed <-chan string) {
	for {
		select {
		case dataID := <-changed:
			_ = c.listen(dataID) // the command that waits for it fails
		case <-c.conn.Done():
			return
		}
	}
}
