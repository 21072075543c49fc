package configs

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configgate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
)

const (
	// labelPrefix is what SDKs put before the labels that the user gives them.
	labelPrefix = "app_"
	tagLabel    = "Vipserver-Tag"
	// maxLabels bounds the user's labels that a connection keeps, maxLabel the bytes of a key and its value.
	maxLabels, maxLabel = 32, 512
)

// client is what a connection has to do with configurations.
type client struct {
	conn *conn.Conn
	gray config.Client
	app  string
	// warned logs the first key that a listen leaves out.
	warned sync.Once
	// read is set by the first query.
	read atomic.Bool

	mu       sync.Mutex
	listener *configservice.Listener // nil before the first listen
	left     bool
	prompted []configservice.Name
}

// Join makes a connection known, with the address, name and labels of its first message. leave ends its watches.
func (h *Handler) Join(c *conn.Conn, info conn.Info, labels map[string]message.Text) (leave func()) {
	one := &client{conn: c, app: info.App, gray: grayClient(c.Addr().Addr().Unmap().WithZone("").String(), labels)}
	one.gray.Claimed = info.ClientIP
	one.gray.Agent = info.Version
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.clients[c] != nil {
		return func() {} // a second stream, which the connection refuses
	}
	h.clients[c] = one
	return func() { h.leave(one) }
}

func (h *Handler) leave(c *client) {
	h.mu.Lock()
	delete(h.clients, c.conn)
	h.mu.Unlock()
	h.opts.Gate.Leave(c.conn)
	c.mu.Lock()
	c.left = true
	listener := c.listener
	c.mu.Unlock()
	switch {
	case listener == nil:
	case c.conn.WasRevoked():
		listener.Revoke()
	default:
		listener.Close()
	}
}

func (h *Handler) clientOf(c *conn.Conn) *client {
	h.mu.RLock()
	defer h.mu.RUnlock()
	return h.clients[c]
}

// listenerAt returns the connection's listener, nil once it has left. An application that starts reads its configurations
// before it listens, whereas an SDK that reconnects only sends the checksums that it has; first are the watches that tell.
func (c *client) listenerAt(g *configgate.Gate, first []configservice.Watch) *configservice.Listener {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left {
		return nil
	}
	if c.listener == nil {
		c.listener = g.Listen(c.gray, c)
		c.listener.SetApp(c.app)
		if !c.read.Load() && slices.ContainsFunc(first, func(w configservice.Watch) bool { return w.MD5 != "" }) {
			c.listener.SetResumed()
		}
	}
	return c.listener
}

// grayClient is what gray rules know of a connection. Of too many labels the first by name are kept,
// so that a client matches the same rules on every connection.
func grayClient(address string, labels map[string]message.Text) config.Client {
	c := config.Client{Address: address}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		key, own := strings.CutPrefix(name, labelPrefix)
		if !own || len(key)+len(labels[name]) > maxLabel || len(c.Labels) == maxLabels {
			continue
		}
		if c.Labels == nil {
			c.Labels = make(map[string]string)
		}
		c.Labels[key] = string(labels[name])
	}
	if tag := cmp.Or(string(labels[tagLabel]), c.Labels[tagLabel]); len(tag) <= maxLabel {
		c.Tag = tag
	}
	return c
}
