package agent

import (
	"context"
	"regexp"
	"time"
)

// Client is one Nacos client within an agent.
type Client struct {
	agent *Agent
	name  string
}

// Open makes a client of that name, which knows the servers (host:port, comma separated),
// in a namespace; "" is for the client to understand. Java also takes "endpoint=HOST" for the servers.
func (a *Agent) Open(ctx context.Context, name, servers, namespace string) (*Client, error) {
	return a.open(ctx, Request{Client: name, Servers: servers, Namespace: namespace})
}

// OpenAs is Open for the default namespace of a cluster with accounts.
func (a *Agent) OpenAs(ctx context.Context, name, servers string, as Account) (*Client, error) {
	return a.open(ctx, Request{Client: name, Servers: servers, User: as.User, Password: as.Password})
}

// OpenIn is OpenAs for any namespace.
func (a *Agent) OpenIn(ctx context.Context, name, servers, namespace string, as Account) (*Client, error) {
	return a.open(ctx, Request{Client: name, Servers: servers, Namespace: namespace, User: as.User, Password: as.Password})
}

// notConnected is how the gRPC SDKs refuse a call that they have not sent.
var notConnected = regexp.MustCompile(`(?i)client not connected`)

// open makes a client. A gRPC SDK whose first attempts to connect time out, as in a cold JVM on a busy machine,
// returns from its constructor and goes on in the background. Only a call tells when it is done: the health that
// Java and Go report falls back on HTTP.
func (a *Agent) open(ctx context.Context, r Request) (*Client, error) {
	c := &Client{agent: a, name: r.Client}
	r.Do = "open"
	if _, err := a.callOnce(ctx, r); err != nil || !a.AwaitConnection {
		return c, err
	}
	for end := time.Now().Add(connectWithin); ; time.Sleep(connectPause) {
		l, err := a.callOnce(ctx, Request{Do: "list", Client: r.Client, Namespace: r.Namespace, Group: "none", Page: 1, Size: 1})
		if !notConnected.MatchString(l.Error) || time.Now().After(end) {
			return c, err
		}
	}
}

// do asks for something about a service; the times of the call are in the line.
func (c *Client) do(ctx context.Context, what, group, service string, hosts ...Host) (Line, error) {
	return c.agent.call(ctx, Request{Do: what, Client: c.name, Group: group, Service: service, Hosts: hosts})
}

// Close closes the client as an application would.
func (c *Client) Close(ctx context.Context) error {
	_, err := c.do(ctx, "close", "", "")
	return err
}

// Register registers one instance.
func (c *Client) Register(ctx context.Context, group, service string, h Host) (Line, error) {
	return c.do(ctx, "register", group, service, h)
}

// Deregister deregisters one instance.
func (c *Client) Deregister(ctx context.Context, group, service string, h Host) error {
	_, err := c.do(ctx, "deregister", group, service, h)
	return err
}

// Batch registers these instances in place of what the client had.
func (c *Client) Batch(ctx context.Context, group, service string, hosts ...Host) error {
	_, err := c.do(ctx, "batch", group, service, hosts...)
	return err
}

// Unbatch takes instances out of a batch.
func (c *Client) Unbatch(ctx context.Context, group, service string, hosts ...Host) error {
	_, err := c.do(ctx, "unbatch", group, service, hosts...)
	return err
}

// Subscribe has callbacks about a service collected.
func (c *Client) Subscribe(ctx context.Context, group, service string) (*Feed, error) {
	f := c.agent.feed("push", c.name, group, service)
	_, err := c.do(ctx, "subscribe", group, service)
	return f, err
}

// Unsubscribe ends the callbacks.
func (c *Client) Unsubscribe(ctx context.Context, group, service string) error {
	_, err := c.do(ctx, "unsubscribe", group, service)
	return err
}

// Fuzzy has events about services of a pattern collected.
func (c *Client) Fuzzy(ctx context.Context, group, pattern string) (*Feed, error) {
	f := c.agent.feed("fuzzy", c.name, "", "")
	_, err := c.do(ctx, "fuzzy", group, pattern)
	return f, err
}

// Query is the list of a service as the client has it; most ask a server the first time
// and then know it from pushes.
func (c *Client) Query(ctx context.Context, group, service string) ([]Host, error) {
	l, err := c.do(ctx, "query", group, service)
	return l.Hosts, err
}

// Cached is the list that the client holds for a service that it subscribed to. No server is asked.
func (c *Client) Cached(ctx context.Context, group, service string) ([]Host, error) {
	l, err := c.do(ctx, "cached", group, service)
	return l.Hosts, err
}

// List is a page of the services of a group, and how many there are.
func (c *Client) List(ctx context.Context, namespace, group string, page, size int) ([]string, int, error) {
	l, err := c.agent.call(ctx, Request{Do: "list", Client: c.name, Namespace: namespace, Group: group, Page: page, Size: size})
	return l.Names, l.Count, err
}

// OpenTLS is OpenAs with the settings of docs/tls-clients.md. The files that those name must be in Dir.
// A gRPC SDK logs in over HTTPS only if its servers begin with https://.
func (a *Agent) OpenTLS(ctx context.Context, name, servers string, as Account) (*Client, error) {
	return a.open(ctx, Request{Client: name, Servers: servers, User: as.User, Password: as.Password, TLS: true})
}

// Once makes a request, "register" or "deregister", and never repeats it.
func (c *Client) Once(ctx context.Context, what, group, service string, h Host) error {
	_, err := c.agent.callOnce(ctx, Request{Do: what, Client: c.name, Group: group, Service: service, Hosts: []Host{h}})
	return err
}

// Supervise restarts the SDK's background tasks when they die, and collects an event for each restart.
// Only the Python agent has it.
func (c *Client) Supervise(ctx context.Context) (*Feed, error) {
	f := c.agent.feed("restart", c.name, "", "")
	_, err := c.do(ctx, "supervise", "", "")
	return f, err
}

// Hang subscribes with a callback that never returns from a list with instances. Only the Go agent has it.
func (c *Client) Hang(ctx context.Context, group, service string) error {
	_, err := c.do(ctx, "hang", group, service)
	return err
}
