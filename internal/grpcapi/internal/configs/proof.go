package configs

import (
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// authenticate binds the service to the caller. tenant and group are what a signature must name.
func (c *call) authenticate(tenant, group string) (configservice.Access, error) {
	if !c.witness.NeedsLogin() {
		return c.opts.Gate.Anonymous(c.client.conn), nil
	}
	proof := c.shown
	proof.Address = c.client.gray.Address
	if proof.Token == "" {
		proof.Signature = account.ConfigSignature(configmsg.Headers(c.in.Headers).Get, tenant, group)
	}
	return c.opts.Gate.Authenticate(c.client.conn, proof)
}
