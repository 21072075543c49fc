package sdkmodel

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// ErrNotConnected means that the tries of a call ran out while the client had no usable connection.
var ErrNotConnected = errors.New("client not connected")

// The error codes that SDKs act on.
const codeNoConfig, codeUnregistered = 300, 301

// Step is what a client was doing when something failed.
type Step int

// The steps. Keeping fails when a connection is given up or ends.
const (
	Connecting Step = iota
	Calling
	Checking
	Keeping
)

// Observer hears what a client sees. Its methods are called from several goroutines and must not block.
type Observer interface {
	// Listed gets the JSON of each response or push whose list the SDK would take. It must not keep body.
	Listed(service string, body []byte)
	// Failed gets each failed attempt and try, also if a later one succeeds.
	Failed(step Step, err error)
}

// Options configure a client.
type Options struct {
	SDK SDK
	// Nodes are gRPC addresses, host:port.
	Nodes []string
	// Seed stands for the SDK's random numbers. Where nodes are taken in turn, it picks the first, modulo their number.
	Seed int
	// Source, if valid, is the address that the client connects from and reports as its own.
	Source netip.Addr
	// Observer may be nil.
	Observer Observer
}

type unobserved struct{}

func (unobserved) Listed(string, []byte) {}
func (unobserved) Failed(Step, error)    {}

// client is what naming and configuration clients share: an SDK's RpcClient.
type client struct {
	Options
	module  string
	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	running sync.WaitGroup
	order   nodeOrder     // of start, then of keep
	turn    chan struct{} // held during a call, since a connection makes one at a time
	doubts  chan bool     // holds one: whether a passed health check keeps the connection
	renewed chan struct{} // holds one: a redo may be due

	mu     sync.Mutex
	link   *link // nil before the first connection
	usable bool
	active time.Time // of the last response or push
}

// link is a connection. A redo that starts anew on the same connection gets a new link.
type link struct {
	*light.Light
	node int
}

// start makes the attempts of a start. If all fail, it goes on in the background.
func start(o Options, module string) *client {
	if o.Observer == nil {
		o.Observer = unobserved{}
	}
	c := &client{Options: o, module: module, order: newNodeOrder(len(o.Nodes), o.Seed, module == "config" && o.SDK.shufflesConfigNodes),
		turn: make(chan struct{}, 1), doubts: make(chan bool, 1), renewed: make(chan struct{}, 1)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	for attempt := 1; !c.connect(); attempt++ {
		if attempt == o.SDK.tries {
			c.doubts <- false
			break
		}
	}
	c.running.Go(c.keep)
	return c
}

// Close drops the connection as a killed process would, and waits for the client's goroutines.
func (c *client) Close() {
	c.cancel()
	if l, _ := c.current(); l != nil {
		l.Close() // ends a call that waits
	}
	c.running.Wait()
}

func (c *client) current() (l *link, usable bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.link, c.usable
}

func (c *client) touch() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.active = time.Now()
}

// request makes a call with the SDK's tries, and returns the link on which it succeeded. When they run
// out, no call is made until the connection has passed a health check or is replaced.
func (c *client) request(kind string, body []byte) (response []byte, on *link, err error) {
	for try, end := 0, time.Now().Add(c.SDK.callTimeout); try < c.SDK.tries && time.Now().Before(end); try++ {
		l, usable := c.current()
		if err = ErrNotConnected; usable {
			if response, err = c.call(l, c.SDK.callTimeout, kind, body); err == nil {
				c.touch()
				return response, l, nil
			}
			c.Observer.Failed(Calling, err)
		}
		if refusal, is := errors.AsType[*light.Refusal](err); is && !refusal.Generic {
			c.touch()
			return nil, nil, err
		} else if is && refusal.Code == codeUnregistered {
			c.doubt(false)
			usable = false
		}
		if (!usable || c.SDK.pausesAfterErrors) && !clock.Sleep(c.ctx, retryPause) {
			break
		}
	}
	c.doubt(true)
	return nil, nil, err
}

func (c *client) call(l *link, timeout time.Duration, kind string, body []byte) ([]byte, error) {
	c.turn <- struct{}{}
	defer func() { <-c.turn }()
	return l.CallWithin(timeout, kind, body)
}

// Configs is a configuration client. An application's Naming has another connection.
type Configs struct{ *client }

// StartConfigs blocks for the attempts of a start, as the SDK does before its first read. The caller closes the result.
func StartConfigs(o Options) Configs { return Configs{start(o, "config")} }

// Read returns a content of the default namespace, "" if the node has none. There is no snapshot to fall
// back on, as in a new container. Where it returns an error, Java's getConfig returns null.
func (c Configs) Read(group, dataID string) (string, error) {
	body, _, err := c.request("ConfigQueryRequest", fmt.Appendf(nil, `{"module":"config","tenant":"","group":%q,"dataId":%q}`, group, dataID))
	if refusal, is := errors.AsType[*light.Refusal](err); is && !refusal.Generic && refusal.Code == codeNoConfig {
		return "", nil
	} else if err != nil {
		return "", err
	}
	var response struct{ Content string }
	err = json.Unmarshal(body, &response)
	return response.Content, err
}
