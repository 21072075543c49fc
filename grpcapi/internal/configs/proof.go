package configs

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/configservice"
	"github.com/rollcall-io/rollcall/registry/account"
)

// prove binds the service to the caller. tenant and group are what a signature must name.
func (c *call) prove(tenant, group string) (configservice.Access, error) {
	proof := account.Proof{Token: c.token, Address: c.client.gray.Address}
	if c.token == "" && c.opts.Gate.Enforced() {
		proof.Signature = account.ConfigSignature(c.header, tenant, group)
	}
	return c.opts.Gate.Prove(c.client.conn, proof)
}

// header looks a header up in any case, as Nacos does.
func (c *call) header(name string) string {
	for key, value := range c.in.Headers {
		if strings.EqualFold(key, name) {
			return value
		}
	}
	return ""
}
