package auth

import (
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/account"
)

// Calls checks callers who show a token or a signature with each call, as over gRPC. Its methods do
// not block. Errors are those of Authenticate and Authorize.
type Calls struct {
	Authority *Authority
	// Refused is told of each credential that is not accepted; name is that of Claimed.
	Refused func(name, address string, err error)
}

// Service asks for one service, to read or to write it.
func (c Calls) Service(p account.Proof, key registry.ServiceKey, write bool) (account.Grant, error) {
	if write {
		return c.may(p, Write, Service(key))
	}
	return c.may(p, Read, Service(key))
}

// Namespace asks to read a whole namespace.
func (c Calls) Namespace(p account.Proof, namespace string) (account.Grant, error) {
	return c.may(p, Read, Namespace(namespace))
}

func (c Calls) may(p account.Proof, action Action, r Resource) (account.Grant, error) {
	shown := Credentials{Token: p.Token, Signature: p.Signature}
	id, err := c.Authority.withoutPassword(shown)
	var by account.Permission
	if err == nil {
		by, err = c.Authority.permission(id, action, r)
	}
	if err != nil {
		if !shown.Empty() && !errors.Is(err, ErrDenied) {
			c.Refused(c.Authority.Claimed(shown), p.Address, err)
		}
		return nil, err
	}
	id.scope = scope{} // all signatures of one key are one grant
	return grant{c.Authority, id, by}, nil
}

// grant implements account.Grant. by is zero for an administrator and for an API token, whose
// rights never change.
type grant struct {
	authority *Authority
	id        Identity
	by        account.Permission
}

// Holds ignores the expiry of a login token: clients renew theirs without subscribing again.
func (g grant) Holds() bool {
	accounts, err := g.authority.present(g.id)
	if err != nil || g.by.Role == "" {
		return err == nil
	}
	_, found := slices.BinarySearchFunc(accounts.Permissions, g.by, account.Permission.Compare)
	return found && accounts.Has(g.id.Name, g.by.Role)
}
