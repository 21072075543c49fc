package configs

import (
	"strings"

	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/registry/account"
)

// denied is an error of Access or of a Caller.
type denied struct{ error }

// caller is who makes a request on a connection. Without accounts its Caller is nil.
type caller struct {
	account.Caller
	conn *conn.Conn
}

// prove checks the credentials of the call. tenant and group are what a signature must name.
func (c *call) prove(tenant, group string) (who caller, err error) {
	who.conn = c.client.conn
	if c.opts.Access == nil {
		return who, nil
	}
	proof := account.Proof{Token: c.token, Address: c.client.gray.Address}
	if c.token == "" {
		proof.Signature = account.ConfigSignature(c.header, tenant, group)
	}
	if who.Caller, err = c.opts.Access.Caller(proof); err != nil {
		return who, denied{err}
	}
	return who, nil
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

// may checks the permission for one key. The connection ends when that permission is revoked.
func (who caller) may(k config.Key, write bool) error {
	if who.Caller == nil {
		return nil
	}
	grant, err := who.Config(k.Namespace, k.Group, k.DataID, write)
	if err != nil {
		return denied{err}
	}
	who.conn.Proven(grant)
	return nil
}

// authorize checks a request about one key.
func (c *call) authorize(write bool) (caller, error) {
	who, err := c.prove(c.Tenant, c.Group)
	if err != nil {
		return who, err
	}
	return who, who.may(c.Key(), write)
}
