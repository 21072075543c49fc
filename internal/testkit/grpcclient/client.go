// Package grpcclient is a client of the Nacos 2.x gRPC protocol for tests: one TCP connection,
// calls as JSON, pushes that it acknowledges. Its methods are for the test's goroutine,
// except where they say otherwise.
package grpcclient

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// Object is a JSON object.
type Object = map[string]any

// Client is a client of the protocol over one TCP connection.
type Client struct {
	// Conn, API and Stream are what it is made of; Stream is nil before SetUp.
	Conn   *grpc.ClientConn
	API    payload.Client
	Stream payload.Stream
	// Headers go with each call.
	Headers map[string]string
	// ClientIP is the address that SetUp reports; 10.1.2.3 if it is empty.
	ClientIP string
	// Pushes are what came on the stream.
	Pushes chan *payload.Payload

	tb     testing.TB
	cancel context.CancelFunc
	wg     sync.WaitGroup

	mu    sync.Mutex
	deaf  bool
	ended bool
	acks  func(p *payload.Payload) Object
}

// Deaf has the client acknowledge nothing, or again.
func (c *Client) Deaf(on bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.deaf = on
}

// Answer has pushes acknowledged with what body makes of them; with nil as usual.
func (c *Client) Answer(body func(p *payload.Payload) Object) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acks = body
}

// JavaSetup is what Java 3.x sends first.
const JavaSetup = `{"headers":{},"clientVersion":"Nacos-Java-Client:v3.0.3","labels":{"source":"sdk","module":"naming","AppName":"orders","tls.enable":"false"},"abilityTable":{"fuzzyWatch":true,"lock":true,"mcp":true},"module":"internal"}`

// GoSetup is what Go sends first.
const GoSetup = `{"requestId":"","module":"internal","clientVersion":"Nacos-Go-Client:v2.3.5","tenant":"","labels":{"module":"naming","source":"sdk"},"clientAbilities":{}}`

// Open connects to an address without a stream. The connection ends with the test.
func Open(tb testing.TB, address string, creds credentials.TransportCredentials, more ...grpc.DialOption) *Client {
	tb.Helper()
	if creds == nil {
		creds = insecure.NewCredentials()
	}
	options := []grpc.DialOption{grpc.WithTransportCredentials(creds), grpc.WithDefaultCallOptions(
		grpc.ForceCodecV2(payload.Codec{}), grpc.MaxCallRecvMsgSize(10<<20), grpc.WaitForReady(true))}
	if network := sockets.Substitute(); network != nil {
		options = append(options, grpc.WithContextDialer(network.Dial))
	}
	conn, err := grpc.NewClient("passthrough:///"+address, append(options, more...)...)
	if err != nil {
		tb.Fatal(err)
	}
	c := &Client{tb: tb, Conn: conn, API: payload.Client{Conn: conn}, Pushes: make(chan *payload.Payload, 10_000)}
	tb.Cleanup(c.Close)
	return c
}

// Dial is a Go client that is set up. Like an SDK, it connects again when the node turns it away.
func Dial(tb testing.TB, address string) (c *Client) {
	tb.Helper()
	var err error
	wait.Until(tb, "connection to "+address, func() bool {
		c = Open(tb, address, nil)
		if err = c.setUp(GoSetup); err != nil {
			c.Close()
		}
		return err == nil
	}, func() string { return err.Error() })
	return c
}

// SetUp opens the stream and waits until the server knows the connection.
func (c *Client) SetUp(body string) {
	c.tb.Helper()
	if err := c.setUp(body); err != nil {
		c.tb.Fatal(err)
	}
}

func (c *Client) setUp(body string) error {
	ctx, cancel := context.WithCancel(context.Background())
	c.cancel = cancel
	var err error
	if c.Stream, err = c.API.Stream(ctx); err == nil {
		err = c.Stream.Send(&payload.Payload{Type: "ConnectionSetupRequest", ClientIP: cmp.Or(c.ClientIP, "10.1.2.3"), Body: []byte(body)})
	}
	if err != nil {
		return err
	}
	c.wg.Add(1)
	go c.receive()
	p, err := c.Try("HealthCheckRequest", []byte("{}"))
	if err == nil && p.Type != "HealthCheckResponse" {
		err = fmt.Errorf("not set up: %s %s", p.Type, p.Body)
	}
	return err
}

// receive takes pushes and acknowledges them, until the stream ends.
func (c *Client) receive() {
	defer c.wg.Done()
	for {
		p, err := c.Stream.Recv()
		if err != nil {
			c.mu.Lock()
			c.ended = true
			c.mu.Unlock()
			return
		}
		c.mu.Lock()
		deaf, acks := c.deaf, c.acks
		c.mu.Unlock()
		c.Pushes <- p
		var body Object
		if json.Unmarshal(p.Body, &body) != nil {
			continue
		}
		ack := Object{"resultCode": 200, "errorCode": 0, "requestId": body["requestId"], "success": true}
		if acks != nil {
			ack = acks(p)
		}
		if !deaf && ack != nil {
			_ = c.send(light.AckOf(p.Type), ack)
		}
	}
}

func (c *Client) send(kind string, body Object) error {
	b, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return c.Stream.Send(&payload.Payload{Type: kind, Body: b})
}

// Gone tells whether the stream has ended.
func (c *Client) Gone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// Close ends the connection as a process that is killed does.
func (c *Client) Close() {
	_ = c.Conn.Close()
	if c.cancel != nil {
		c.cancel()
	}
	c.wg.Wait()
}

// Call makes a call and reads its answer.
func (c *Client) Call(kind string, body any) (answer string, got Object) {
	c.tb.Helper()
	b, err := json.Marshal(body)
	if raw, is := body.(string); is {
		b, err = []byte(raw), nil
	}
	if err != nil {
		c.tb.Fatal(err)
	}
	p, err := c.Try(kind, b)
	if err != nil {
		c.tb.Fatalf("%s: %v", kind, err)
	}
	if err := json.Unmarshal(p.Body, &got); err != nil {
		c.tb.Fatalf("%s is answered %q: %v", kind, p.Body, err)
	}
	return p.Type, got
}

// Try makes a call; it may be called by any goroutine.
func (c *Client) Try(kind string, body []byte) (*payload.Payload, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*wait.Patience)
	defer cancel()
	return c.API.Request(ctx, &payload.Payload{Type: kind, ClientIP: cmp.Or(c.ClientIP, "10.1.2.3"), Headers: c.Headers, Body: body})
}

// OK makes a call that must succeed. Like an SDK, it repeats one whose commit came too late.
func (c *Client) OK(kind string, body any) Object {
	c.tb.Helper()
	answer, got := c.Call(kind, body)
	for end := time.Now().Add(wait.Patience); got["errorCode"] == 500.0 && time.Now().Before(end); {
		answer, got = c.Call(kind, body)
	}
	if answer == "ErrorResponse" || got["resultCode"] != 200.0 || got["success"] != true || got["errorCode"] != 0.0 {
		c.tb.Fatalf("%s is answered %s %v", kind, answer, got)
	}
	return got
}

// InstanceBody is the body of an InstanceRequest of a type.
func InstanceBody(service, kind, ip string, port int) Object {
	return Object{"namespace": "public", "serviceName": service, "groupName": "DEFAULT_GROUP", "type": kind,
		"instance": Object{"ip": ip, "port": port, "weight": 1, "healthy": true, "enabled": true, "ephemeral": true, "metadata": Object{}}}
}

// Register publishes an instance, which must succeed.
func (c *Client) Register(service, ip string) {
	c.tb.Helper()
	c.OK("InstanceRequest", InstanceBody(service, "registerInstance", ip, 8080))
}

// Deregister withdraws what the connection publishes in a service.
func (c *Client) Deregister(service, ip string) {
	c.tb.Helper()
	c.OK("InstanceRequest", InstanceBody(service, "deregisterInstance", ip, 8080))
}

// Batch makes these instances all that the connection publishes in a service.
func (c *Client) Batch(service string, ips ...string) {
	c.tb.Helper()
	list := make([]Object, 0)
	for _, ip := range ips {
		list = append(list, Object{"ip": ip, "port": 8080, "metadata": nil})
	}
	c.OK("BatchInstanceRequest", Object{"serviceName": service, "type": "batchRegisterInstance", "instances": list})
}

// Subscribe subscribes and gives the list that answers it.
func (c *Client) Subscribe(service, clusters string) Object {
	c.tb.Helper()
	got := c.OK("SubscribeServiceRequest", Object{"namespace": "", "serviceName": service, "groupName": "", "subscribe": true, "clusters": clusters})
	return got["serviceInfo"].(Object)
}

// Unsubscribe ends a subscription.
func (c *Client) Unsubscribe(service, clusters string) {
	c.tb.Helper()
	c.OK("SubscribeServiceRequest", Object{"serviceName": service, "subscribe": false, "clusters": clusters})
}

// Push waits for the next push of a type and reads its body.
func (c *Client) Push(kind string) Object {
	c.tb.Helper()
	deadline := time.After(wait.Patience)
	for {
		select {
		case p := <-c.Pushes:
			if p.Type != kind {
				continue
			}
			var body Object
			if err := json.Unmarshal(p.Body, &body); err != nil {
				c.tb.Fatalf("push %q: %v", p.Body, err)
			}
			return body
		case <-deadline:
			c.tb.Fatalf("no %s came", kind)
		}
	}
}

// IPs are the hosts of a list.
func IPs(list Object) []string {
	out := []string{}
	for _, h := range list["hosts"].([]any) {
		out = append(out, fmt.Sprint(h.(Object)["ip"]))
	}
	return out
}

// Told waits until a push of a service shows these ips, and gives its list.
func (c *Client) Told(service string, want ...string) Object {
	c.tb.Helper()
	for {
		list := c.Push("NotifySubscriberRequest")["serviceInfo"].(Object)
		if list["name"] == service && fmt.Sprint(IPs(list)) == fmt.Sprint(want) {
			return list
		}
	}
}

// Down tells whether the TCP connection is down.
func (c *Client) Down() bool {
	s := c.Conn.GetState()
	return s == connectivity.Idle || s == connectivity.TransientFailure || s == connectivity.Connecting
}
