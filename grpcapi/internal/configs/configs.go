// Package configs translates the gRPC requests about configurations for configservice, and its
// notifications into pushes. Handler.Run is its only goroutine.
package configs

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/sync/semaphore"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/grpcapi/internal/configgate"
	"github.com/rollcall-io/rollcall/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/configservice"
	"github.com/rollcall-io/rollcall/registry"
)

const (
	// MaxPublish bounds the message of a publish, in bytes. JSON may take six bytes for one of content.
	MaxPublish = 6*config.MaxContent + 1<<20
	// largeRequest is the size from which requests count against heldBytes, which bounds those that
	// are being served. They wait for their turn in the log, or for a read index.
	largeRequest, heldBytes = 32 << 10, 64 << 20
)

// Options configure a Handler.
type Options struct {
	// Gate is the only way to configurations.
	Gate *configgate.Gate
	// WriteTimeout bounds the wait for the commit of a small write.
	WriteTimeout time.Duration
	Logger       hclog.Logger
}

// Handler serves the requests of all connections. It is safe for concurrent use.
type Handler struct {
	opts   Options
	quotes quotes
	held   *semaphore.Weighted

	mu      sync.RWMutex
	clients map[*conn.Conn]*client
}

// New makes a Handler without connections.
func New(o Options) *Handler {
	return &Handler{opts: o, held: semaphore.NewWeighted(heldBytes), clients: make(map[*conn.Conn]*client)}
}

// call is one request.
type call struct {
	*Handler
	configmsg.Request
	ctx    context.Context
	client *client
	in     *payload.Payload
	token  string
}

// Serve responds to a request for which configmsg.IsRequest holds. token is the caller's, if any.
// Failure makes the response for an error other than conn.ErrEnded.
func (h *Handler) Serve(ctx context.Context, from *conn.Conn, in *payload.Payload, token string) (_ *payload.Payload, err error) {
	c := call{Handler: h, ctx: ctx, client: h.clientOf(from), in: in, token: token}
	if c.client == nil {
		return nil, conn.ErrEnded
	}
	if size := int64(len(in.Body)); size >= largeRequest {
		if !h.held.TryAcquire(size) {
			return nil, registry.ErrOverloaded.Because("this node is serving 64 MiB of large configuration requests; nothing was stored")
		}
		defer h.held.Release(size)
	}
	if c.Request, err = configmsg.Decode(in.Body); err != nil {
		return nil, err
	}
	switch in.Type {
	case configmsg.TypeQuery:
		return c.query()
	case configmsg.TypePublish:
		return c.write(c.put())
	case configmsg.TypeRemove:
		return c.write(c.delete())
	case configmsg.TypeListen:
		return c.listen()
	}
	return c.fuzzyWatch()
}

// open is the key of a query.
func (c *call) open() (configservice.Entry, error) {
	who, err := c.prove(c.Tenant, c.Group)
	if err != nil {
		return configservice.Entry{}, err
	}
	return who.Open(c.Key())
}

func (c *call) query() (*payload.Payload, error) {
	entry, err := c.open()
	if err != nil {
		return nil, cmp.Or(c.opts.Gate.Available(), err)
	}
	reader := c.client.gray
	if c.Tag != "" {
		reader.Tag = c.Tag
	}
	content, stored, err := entry.Read(c.ctx, &reader)
	switch {
	case err != nil:
		return nil, err
	case content == nil:
		return configmsg.Failed(c.in.Type, configmsg.ErrorAbsent, "config data not exist"), nil
	}
	return configmsg.Found(content, stored.Type(), c.quotes.of(content)), nil
}
