// Package configs translates the gRPC requests about configurations for configservice, and its
// notifications into pushes. Handler.Run is its only lasting goroutine.
package configs

import (
	"cmp"
	"context"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configgate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const (
	// MaxPublish bounds the message of a publish, in bytes. JSON may take six bytes for one of content.
	MaxPublish = 6*config.MaxContent + 1<<20
	// largeRequest is the size from which a write may have to wait for its turn in the log.
	largeRequest = 32 << 10
)

// Options configure a Handler.
type Options struct {
	// Gate is the only way to configurations.
	Gate *configgate.Gate
	// WriteTimeout bounds the wait for the commit of a small write.
	WriteTimeout time.Duration
	// CacheBytes bounds the JSON of large contents that is kept for further readers.
	CacheBytes int
	Logger     hclog.Logger
}

// Handler serves the requests of all connections. It is safe for concurrent use.
type Handler struct {
	opts   Options
	quotes quotes

	mu      sync.RWMutex
	clients map[*conn.Conn]*client
}

// New makes a Handler without connections.
func New(o Options) *Handler {
	return &Handler{opts: o, quotes: quotes{maxBytes: o.CacheBytes}, clients: make(map[*conn.Conn]*client)}
}

// call is one request.
type call struct {
	*Handler
	configmsg.Request
	ctx    context.Context
	client *client
	in     *payload.Payload
	shown  account.Proof
	memory *inflight.Loan

	witness Witness
}

// Serve responds to a request for which configmsg.IsRequest holds. shown has the caller's token or password, and
// memory holds the request and then the response. Failure makes the response for an error other than conn.ErrEnded.
func (h *Handler) Serve(
	ctx context.Context, from *conn.Conn, in *payload.Payload, shown account.Proof, memory *inflight.Loan, witness Witness,
) (_ *payload.Payload, err error) {
	c := call{Handler: h, ctx: ctx, client: h.clientOf(from), in: in, shown: shown, memory: memory, witness: witness}
	if c.client == nil {
		return nil, conn.ErrEnded
	}
	if c.Request, err = configmsg.Decode(in.Body); err != nil {
		return nil, err
	}
	if !witness.NeedsLogin() {
		for _, s := range c.subjects() {
			witness.Rehearse(s)
		}
	}
	response, err := c.respond()
	if err != nil {
		c.noteRefusal(err)
	}
	return response, err
}

func (c *call) respond() (*payload.Payload, error) {
	switch c.in.Type {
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
	who, err := c.authenticate(c.Tenant, c.Group)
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
	c.client.read.Store(true)
	reader := c.client.gray
	if c.Tag != "" {
		reader.Tag = c.Tag
	}
	content, stored, err := entry.Read(c.ctx, &reader)
	if err != nil {
		return nil, err
	}
	c.client.conn.State().Reads.Note(c.Key(), content != nil)
	c.client.promptToListen(c.Name)
	if content == nil {
		return configmsg.Failed(c.in.Type, configmsg.ErrorAbsent, "config data not exist"), nil
	}
	quoted, err := c.quotes.lend(c.ctx, content, c.memory)
	if err != nil {
		return nil, err
	}
	return configmsg.Found(content, stored.Type(), quoted), nil
}
