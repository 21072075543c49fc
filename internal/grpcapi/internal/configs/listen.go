package configs

import (
	"fmt"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// noticeCost is what a push and the three calls that follow it are charged besides the content, in bytes.
const noticeCost = 2 << 10

// listen adds watches to the connection, or ends some. Ending needs no permission.
//
// Forbidden and malformed names are left out. SDKs send all their keys in one request, so a failure would
// silence the rest; and to report such a key as changed would make them read and listen in a loop.
func (c *call) listen() (*payload.Payload, error) {
	listener := c.client.listenerAt(c.opts.Gate, c.Watches)
	if listener == nil {
		return nil, conn.ErrEnded
	}
	if c.Stop || len(c.Watches) == 0 {
		c.unwatch(listener)
		return configmsg.Changed(nil), nil
	}
	for _, w := range c.Watches {
		c.client.conn.State().Reads.Watch(w.Key())
	}
	who, err := c.authenticate(c.Watches[0].Tenant, "")
	if err != nil {
		listener.Refuse(c.ctx, c.Watches)
		return nil, err
	}
	changed, dropped, err := who.Watch(c.ctx, listener, c.Watches)
	if dropped.Err != nil {
		c.noteRefusal(dropped.Err)
		c.client.warned.Do(func() {
			c.opts.Logger.Warn("a client listens to a configuration that it cannot read, and will not be notified of it",
				"config", fmt.Sprintf("%.512s", dropped.Key().String()), "connection", c.client.conn.ID(), "err", dropped.Err)
		})
	}
	if err != nil {
		return nil, err
	}
	return configmsg.Changed(changed), nil
}

func (c *call) unwatch(listener *configservice.Listener) {
	names := make([]configservice.Name, len(c.Watches))
	for i, w := range c.Watches {
		names[i] = w.Name
	}
	listener.Unwatch(names)
	for _, n := range names {
		c.client.conn.Withdraw(notice{n, listener})
	}
}

// Notify implements configservice.Notifier.
func (c *client) Notify(n configservice.Name) {
	c.mu.Lock()
	listener := c.listener
	c.mu.Unlock()
	c.conn.Notify(notice{n, listener}, n.Key())
}

// notice is the conn.Notice of a change.
type notice struct {
	name     configservice.Name
	listener *configservice.Listener
}

func (n notice) Message(id string) *payload.Payload { return configmsg.Notify(id, n.name) }

// Cost makes the budget pace the reads of a large content by many listeners.
func (n notice) Cost() int { return noticeCost + n.listener.Size(n.name) }
