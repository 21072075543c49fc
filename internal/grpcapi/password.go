package grpcapi

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// largeBodyWait bounds how long a body above smallBody keeps its memory while its password waits.
const largeBodyWait = time.Second

// checkPassword sets c.password. A health check needs no account, and must not wait behind wrong passwords.
// The headers may be a gateway's own, so any other credential wins.
func (c *call) checkPassword() (err error) {
	user, password := c.in.Headers["username"], c.in.Headers["password"]
	if c.access == nil || user == "" || password == "" || c.in.Type == message.TypeHealthCheck || token(c.in) != "" || c.signed() {
		return nil
	}
	ctx := c.ctx
	if len(c.in.Body) > smallBody {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, largeBodyWait)
		defer cancel()
	}
	c.password, err = c.access.Password(ctx, user, password, c.address(), c.conn.PasswordCaller())
	if c.password.Caller != nil {
		c.conn.SetPasswordCaller(c.password.Caller)
	}
	if errors.Is(err, context.DeadlineExceeded) && c.ctx.Err() == nil {
		return registry.ErrOverloaded
	}
	return err
}

// signed tells whether the call shows an access key in the header that its type uses.
func (c *call) signed() bool {
	if configmsg.IsRequest(c.in.Type) {
		return account.ConfigSignature(configmsg.Headers(c.in.Headers).Get, "", "").AccessKey != ""
	}
	return c.in.Headers["ak"] != ""
}

func (c *call) address() string { return c.conn.Addr().Addr().Unmap().String() }
