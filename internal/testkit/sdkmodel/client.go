package sdkmodel

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// ErrNotConnected means that the tries of a call ran out while the client had no usable connection.
var ErrNotConnected = errors.New("client not connected")

var errNoLogin = errors.New("get access token failed")

// The error codes that SDKs act on.
const codeNoConfig, codeUnregistered = 300, 301

// client is what naming and configuration clients share: an SDK's RpcClient.
type client struct {
	Options
	module   string
	login    login
	ctx      context.Context // ends with Close
	cancel   context.CancelFunc
	running  sync.WaitGroup
	order    nodeOrder                                // of start, then of keep
	pushes   func(node int, kind string, body []byte) // gets the module's own
	switches chan change                              // holds one, as the SDKs' queues do
	renewed  chan struct{}                            // holds one: a redo or a listen may be due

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

func newClient(o Options, module string, pushes func(node int, kind string, body []byte)) *client {
	c := &client{Options: o.observed(), module: module, order: newNodeOrder(len(o.Nodes), o.Seed, module == "config" && o.SDK.shufflesConfigNodes),
		pushes: pushes, switches: make(chan change, 1), renewed: make(chan struct{}, 1)}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	return c
}

// start makes the attempts of a start. If all fail, it goes on in the background.
func (c *client) start() {
	if !c.SDK.logsInForCalls {
		c.login.start(c.ctx, &c.Options, c.running.Go)
	}
	for attempt := 1; !c.connect(c.order.take()); attempt++ {
		if attempt == c.SDK.tries {
			c.ask(change{node: anyNode})
			break
		}
	}
	c.running.Go(c.keep)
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
func (c *client) request(timeout time.Duration, kind string, body []byte) (response []byte, on *link, err error) {
	if c.SDK.logsInForCalls && !c.login.ensure(c.ctx, &c.Options) {
		return nil, nil, errNoLogin
	}
	for try, end := 0, time.Now().Add(timeout); try < c.SDK.tries && time.Now().Before(end); try++ {
		l, usable := c.current()
		if err = ErrNotConnected; usable {
			if response, err = l.CallWithin(timeout, kind, body); err == nil {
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
