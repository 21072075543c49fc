package flood

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const (
	// callTimeout is above a node's own for a write, so that its response is seen.
	callTimeout = 6 * time.Second
	// heartbeatEvery is that of the SDKs. The instances have the default timeouts.
	heartbeatEvery = 5 * time.Second
	// idleFor is below the 10 s after which a node closes a connection that has sent nothing. net/http dials spare
	// ones, and would otherwise use one just then, two heartbeats later.
	idleFor      = 7 * time.Second
	roundPause   = 250 * time.Millisecond
	smallContent = "limit-5"
)

// lasting are the neighbour's services that never change, with their sizes.
var lasting = map[string]int{"beating": 10 * nodeCount, "connected": nodeCount}

// neighbour is a well-behaved application in the namespace shop, with its own account and address. It
// repeats no call.
type neighbour struct {
	c      *cluster
	report *report
	web    web
	// links has one connection to each node for the neighbour's calls, and holders one for the instances that fill the state.
	links, holders []*link
	held           int // services

	ctx       context.Context
	cancel    context.CancelFunc
	receivers sync.WaitGroup
}

func dialAsNeighbour(ctx context.Context, address string) (net.Conn, error) {
	return (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 2)}}).DialContext(ctx, "tcp", address)
}

func newNeighbour(ctx context.Context, c *cluster, r *report) *neighbour {
	transport := &http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: idleFor, DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
		return dialAsNeighbour(ctx, address)
	}}
	n := &neighbour{c: c, report: r, web: web{&http.Client{Transport: transport}, c.account("neighbour", "shop")}}
	n.ctx, n.cancel = context.WithCancel(ctx)
	for _, node := range c.Nodes() {
		n.links = append(n.links, n.connect(node, n.web.token, dialAsNeighbour))
		n.holders = append(n.holders, n.connect(node, c.admin.token, dialPlainly))
	}
	return n
}

func (n *neighbour) close() {
	n.cancel()
	n.receivers.Wait()
	n.web.client.CloseIdleConnections()
}

func (n *neighbour) connect(node *nodes.Node, token string, dial dialer) *link {
	l, err := openLink(n.ctx, node, token, dial)
	n.require(err)
	n.receivers.Go(func() {
		defer l.close()
		if err := n.receive(l); n.ctx.Err() == nil {
			n.report.fail("a connection with instances was closed", fmt.Errorf("%s: %w", node.ID, err))
		}
	})
	return l
}

func (n *neighbour) require(err error) {
	if n.c.tb.Helper(); err != nil {
		n.c.tb.Fatalf("before the flood: %v", err)
	}
}

// receive judges and acknowledges pushes until the stream ends, or the node asks for its end.
func (n *neighbour) receive(l *link) error {
	for {
		p, err := l.stream.Recv()
		if err != nil {
			return err
		}
		var push struct {
			RequestID   string
			ServiceInfo list
		}
		if err := json.Unmarshal(p.Body, &push); err != nil || p.Type == "ConnectResetRequest" {
			return fmt.Errorf("%s %s", p.Type, p.Body)
		}
		n.judge(push.ServiceInfo)
		ack := fmt.Appendf(nil, `{"resultCode":200,"requestId":%q}`, push.RequestID)
		if p.Type != "SetupAckRequest" {
			_ = l.stream.Send(&payload.Payload{Type: strings.TrimSuffix(p.Type, "Request") + "Response", Body: ack}) // Recv tells why it failed
		}
	}
}

// list is a service as a client holds it.
type list struct {
	Name  string
	Hosts []struct{ Healthy bool }
}

func (n *neighbour) judge(l list) {
	name, healthy := strings.TrimPrefix(l.Name, "DEFAULT_GROUP@@"), 0
	for _, h := range l.Hosts {
		if h.Healthy {
			healthy++
		}
	}
	want := lasting[name]
	if strings.HasPrefix(name, "full") {
		want = serviceSize
	}
	if healthy < want {
		n.report.fail("a live instance is missing or unhealthy", fmt.Errorf("%s has %d of %d", name, healthy, want))
	}
}

// judgeText takes the response to a list request of either protocol.
func (n *neighbour) judgeText(text []byte) error {
	var response struct {
		list
		ServiceInfo *list
	}
	err := json.Unmarshal(text, &response)
	if response.ServiceInfo != nil {
		response.list = *response.ServiceInfo
	}
	if err != nil || response.Name == "" {
		return fmt.Errorf("no list: %.200s", text)
	}
	n.judge(response.list)
	return nil
}

// holdService registers one more large service.
func (n *neighbour) holdService() {
	_, err := n.holders[n.held%nodeCount].call(n.ctx, batch(fmt.Sprint("full", n.held), serviceSize, `{"zone":"a"}`))
	n.require(err)
	n.held++
}

func instanceMessage(service, action string, port int) message {
	return messagef("InstanceRequest", `{"namespace":"shop","serviceName":%q,"type":"%sInstance","instance":{"ip":"10.1.0.1","port":%d}}`, service, action, port)
}

func instanceQuery(service string, port int) string {
	return fmt.Sprintf("?namespaceId=shop&serviceName=%s&ip=10.1.0.1&port=%d", service, port)
}

// settle registers the lasting instances and subscribes to them.
func (n *neighbour) settle() {
	n.c.publish("shop", "app", "small", smallContent)
	for i := range lasting["beating"] {
		_, err := n.web.call(n.ctx, n.c.Nodes()[i%nodeCount], "POST /nacos/v1/ns/instance"+instanceQuery("beating", i+1), "")
		n.require(err)
	}
	for i, l := range n.links {
		_, err := l.call(n.ctx, instanceMessage("connected", "register", i+1))
		n.require(err)
	}
	for _, l := range n.links {
		for service := range lasting {
			_, err := l.call(n.ctx, messagef("SubscribeServiceRequest", `{"namespace":"shop","serviceName":%q,"subscribe":true}`, service))
			n.require(err)
		}
	}
}

// run makes the neighbour's calls until ctx ends.
func (n *neighbour) run(ctx context.Context) {
	var loops sync.WaitGroup
	defer loops.Wait()
	every := func(d time.Duration, round func()) {
		loops.Go(func() {
			for round(); sleep(ctx, d); {
				round()
			}
		})
	}
	for i := range lasting["beating"] {
		every(heartbeatEvery, func() {
			n.overHTTP(ctx, i%nodeCount, "heartbeat", "PUT /nacos/v1/ns/instance/beat"+instanceQuery("beating", i+1), holds(`"code":10200`))
		})
	}
	for i := range nodeCount {
		every(roundPause, func() { n.httpRound(ctx, i) })
		every(roundPause, func() { n.grpcRound(ctx, i) })
		for _, l := range []*link{n.links[i], n.holders[i]} {
			every(heartbeatEvery, func() { n.overGRPC(ctx, i, l, "health check", messagef("HealthCheckRequest", "{}"), holds("")) })
		}
	}
}

func (n *neighbour) httpRound(ctx context.Context, node int) {
	instance := " /nacos/v1/ns/instance" + instanceQuery("passing-http", node+1)
	n.overHTTP(ctx, node, "register", "POST"+instance, holds("ok"))
	for service := range lasting {
		n.overHTTP(ctx, node, "list", "GET /nacos/v1/ns/instance/list?namespaceId=shop&serviceName="+service, n.judgeText)
	}
	n.overHTTP(ctx, node, "configuration", "GET /nacos/v1/cs/configs?tenant=shop&group=app&dataId=small", holds(smallContent))
	n.overHTTP(ctx, node, "deregister", "DELETE"+instance, holds("ok"))
}

func (n *neighbour) grpcRound(ctx context.Context, node int) {
	l := n.links[node]
	n.overGRPC(ctx, node, l, "register", instanceMessage("passing-grpc", "register", node+1), holds(""))
	for service := range lasting {
		n.overGRPC(ctx, node, l, "list", messagef("ServiceQueryRequest", `{"namespace":"shop","serviceName":%q}`, service), n.judgeText)
	}
	n.overGRPC(ctx, node, l, "configuration", messagef("ConfigQueryRequest", `{"tenant":"shop","group":"app","dataId":"small"}`), holds(smallContent))
	n.overGRPC(ctx, node, l, "deregister", instanceMessage("passing-grpc", "deregister", node+1), holds(""))
}

// check judges the body of a successful response.
type check func(body []byte) error

func holds(text string) check {
	return func(body []byte) error {
		if !strings.Contains(string(body), text) {
			return fmt.Errorf("no %s in %.200s", text, body)
		}
		return nil
	}
}

func (n *neighbour) overHTTP(ctx context.Context, node int, op, request string, ok check) {
	n.timed(ctx, node, "HTTP "+op, ok, func(ctx context.Context) ([]byte, error) { return n.web.call(ctx, n.c.Nodes()[node], request, "") })
}

func (n *neighbour) overGRPC(ctx context.Context, node int, l *link, op string, m message, ok check) {
	n.timed(ctx, node, "gRPC "+op, ok, func(ctx context.Context) ([]byte, error) { return l.call(ctx, m) })
}

func (n *neighbour) timed(ctx context.Context, node int, op string, ok check, call func(context.Context) ([]byte, error)) {
	attempt, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	began := time.Now()
	body, err := call(attempt)
	if ctx.Err() != nil {
		return
	}
	if n.report.took(op, time.Since(began)); err == nil {
		err = ok(body)
	}
	if err != nil {
		n.report.fail("the neighbour's "+op+" failed", fmt.Errorf("%s: %w", n.c.Nodes()[node].ID, err))
	}
}

// checkFill reads the large services once more, after the flood.
func (n *neighbour) checkFill() {
	for i := range n.held {
		query := messagef("ServiceQueryRequest", `{"namespace":"flood","serviceName":"full%d"}`, i)
		n.overGRPC(n.ctx, i%nodeCount, n.holders[i%nodeCount], "large list afterwards", query, n.judgeText)
	}
}
