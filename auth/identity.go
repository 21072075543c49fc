package auth

import (
	"context"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/account"
)

// Credentials are what a caller shows, taken from wherever the protocol has them. A token
// counts before user and password.
type Credentials struct {
	Token          string
	User, Password string
	// Address is where the caller is, for slowing those who guess: the address of the peer,
	// or what Proxies.Client makes of it. No text of the caller's own choice.
	Address string
}

// Identity is a caller who proved to be a user. It says what was proven then: Authorize
// looks whether it still holds. The zero Identity is nobody. It can be compared and kept,
// for a connection that shows its credentials once.
type Identity struct {
	// Name is the user's.
	Name    string
	version string
}

// Authenticate proves a caller by a token, which takes no time, or by user and password,
// which may wait: see Password. No credentials are an ErrUnknownUser. Errors for which
// Refused is false say that this node cannot tell now.
func (a *Authority) Authenticate(ctx context.Context, c Credentials) (Identity, error) {
	var u account.User
	var err error
	if c.Token != "" {
		u, err = a.Verify(c.Token)
	} else {
		u, err = a.Password(ctx, c.User, c.Password, c.Address)
	}
	if err != nil {
		return Identity{}, err
	}
	return Identity{u.Name, version(u)}, nil
}

// Issue is a token for a caller who was proven, good at every node, and whether he is an
// administrator. It does not block. Errors are those of Authorize, but ErrDenied.
func (a *Authority) Issue(id Identity) (token string, admin bool, err error) {
	accounts, err := a.present(id)
	if err != nil {
		return "", false, err
	}
	u, _ := accounts.User(id.Name) // is there: present
	return a.Token(u), Admin(accounts, id.Name), nil
}

// Authorize is nil when a caller may do something, as the accounts are now: it does not
// block. The error is ErrUnknownUser for nobody, ErrTokenInvalid when the user was deleted
// or has another password since, ErrDenied when no role of the user permits it.
func (a *Authority) Authorize(id Identity, action Action, r Resource) error {
	accounts, err := a.present(id)
	if err == nil && !Allowed(accounts, id.Name, r, action) {
		err = ErrDenied
	}
	return err
}

// Administer is nil for an administrator. Errors are those of Authorize.
func (a *Authority) Administer(id Identity) error {
	accounts, err := a.present(id)
	if err == nil && !Admin(accounts, id.Name) {
		err = ErrDenied
	}
	return err
}

// Present is nil while what was proven holds, whatever the user may do. Errors are those of
// Authorize.
func (a *Authority) Present(id Identity) error {
	_, err := a.present(id)
	return err
}

func (a *Authority) present(id Identity) (*account.Accounts, error) {
	accounts := a.accounts()
	if id.Name == "" {
		return accounts, ErrUnknownUser
	}
	if u, found := accounts.User(id.Name); !found || version(u) != id.version {
		return accounts, ErrTokenInvalid
	}
	return accounts, nil
}

// Tokens answers what a caller may do who shows a token with each call. Its methods do not
// block. Errors are those of Authenticate and Authorize.
type Tokens struct{ authority *Authority }

// Tokens are for a protocol that has no passwords.
func (a *Authority) Tokens() Tokens { return Tokens{a} }

// Service asks for one service, to read or to write it.
func (t Tokens) Service(token string, key registry.ServiceKey, write bool) error {
	action := Read
	if write {
		action = Write
	}
	return t.may(token, action, Service(key))
}

// Namespace asks to read a whole namespace.
func (t Tokens) Namespace(token, namespace string) error {
	return t.may(token, Read, Namespace(namespace))
}

func (t Tokens) may(token string, action Action, r Resource) error {
	if token == "" {
		return ErrUnknownUser
	}
	u, err := t.authority.Verify(token)
	if err != nil {
		return err
	}
	return t.authority.Authorize(Identity{u.Name, version(u)}, action, r)
}
