package configs

import (
	"context"
	"errors"
	"strings"

	"github.com/rollcall-io/rollcall/internal/grpcapi/fuzzy"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Run sends the pushes of fuzzy watches until ctx ends, and returns its error.
func (h *Handler) Run(ctx context.Context) error { return h.opts.Gate.Run(ctx) }

// fuzzyWatch begins or ends a watch of which configurations exist, among those that the caller may read.
func (c *call) fuzzyWatch() (*payload.Payload, error) {
	pattern, err := fuzzy.Parse(strings.Clone(c.Pattern))
	if err != nil {
		return nil, registry.Invalid("groupKeyPattern", c.Pattern, "must be namespace>>group>>dataId")
	}
	switch c.WatchType {
	case message.CancelWatch:
		c.opts.Gate.CancelPattern(c.client.conn, pattern.Text)
		return configmsg.Done(c.in.Type), nil
	case message.Watch:
		return c.watchPattern(pattern)
	}
	return nil, registry.Invalid("watchType", c.WatchType, "must be WATCH or CANCEL_WATCH")
}

func (c *call) watchPattern(pattern fuzzy.Pattern) (*payload.Payload, error) {
	who, err := c.authenticate(pattern.Namespace, "")
	if err != nil {
		return nil, err
	}
	err = c.opts.Gate.WatchPattern(c.ctx, who, c.client.conn, fuzzy.ConfigWatch{Pattern: pattern, Known: c.Received, Initial: c.Initializing})
	if limit, is := errors.AsType[*fuzzy.LimitError](err); is {
		return configmsg.Failed(c.in.Type, limit.Code, limit.Text), nil
	} else if err != nil {
		return nil, err
	}
	return configmsg.Done(c.in.Type), nil
}
