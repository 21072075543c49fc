package grpcapi

import (
	"context"
	"errors"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configgate"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configs"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/wire"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// newConfigs is nil without a configuration service.
func newConfigs(o Options) *configs.Handler {
	if o.Configs == nil {
		return nil
	}
	return configs.New(configs.Options{
		Gate: configgate.New(o.Configs, o.Writer, o.Access, o.Fuzzy), WriteTimeout: o.Publish.Hold, CacheBytes: o.Configs.CacheBytes(), Logger: o.Logger,
	})
}

var configOutcomes = [...]string{configs.Refused: outcomeRefused, configs.Denied: outcomeDenied, configs.Failed: outcomeFailed}

// configRequest responds to a request about configurations. A node that is not ready sends readers to
// their snapshots and lets listeners wait; its health checks move the clients.
func (s *Server) configRequest(ctx context.Context, in *wire.Call) *payload.Payload {
	c, p := conn.From(ctx), in.In
	var response *payload.Payload
	var err error
	switch {
	case !s.ready() && p.Type != configmsg.TypeListen && p.Type != configmsg.TypeFuzzyWatch:
		err = registry.ErrNotReady.Because(starting)
	case c == nil || !setUp(ctx, c, s.opts.SetupWait):
		err = conn.ErrEnded
	default:
		c.Touch()
		response, err = (&call{Server: s, ctx: ctx, conn: c, in: p, wire: in}).serve((*call).config)
	}
	switch {
	case err == nil:
		s.metrics.count(p.Type, outcomeOK)
		return response
	case errors.Is(err, conn.ErrEnded):
		return s.unregistered(p.Type, c)
	}
	if no, is := errors.AsType[denied](err); is {
		s.metrics.count(p.Type, outcomeDenied)
		return configmsg.Failed(p.Type, message.ErrorDenied, no.Error())
	}
	response, outcome := configs.Failure(p.Type, err)
	s.metrics.count(p.Type, configOutcomes[outcome])
	return response
}

func (c *call) config() (*payload.Payload, error) {
	return c.configs.Serve(c.ctx, c.conn, c.in, account.Proof{Token: token(c.in), Password: c.password}, &c.wire.Memory, c)
}
