package auth

import (
	"context"
	"errors"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Directory proves people whose passwords are kept elsewhere. It is safe for concurrent use.
type Directory interface {
	// SignIn checks a password, brings the person's account up to date, and returns its name. It blocks for a bounded time.
	// A wrong name or password is an ErrUnknownUser.
	SignIn(ctx context.Context, name, password string) (user string, err error)
}

// maxDirectoryPassword bounds a password that is passed on, in bytes.
const maxDirectoryPassword = 1_024

// byAnyPassword proves a local user or a person in the directory. A local user's password, even a mistyped one, is
// not sent to the directory, unless a person of the same name has an account too.
func (a *Authority) byAnyPassword(ctx context.Context, c Credentials) (Identity, error) {
	accounts, name := a.accounts(), strings.TrimPrefix(c.User, outside.PrefixLDAP)
	u, found := accounts.User(c.User)
	switch local := found && u.Hash != account.NoPassword; {
	case !fitForDirectory(name, c.Password):
		return a.byPassword(ctx, c)
	case local && a.directory.remembered(name, c).Name == "":
		id, err := a.byPassword(ctx, c)
		if !errors.Is(err, ErrUnknownUser) || name != c.User || outside.DirectoryUser(accounts, name) == "" {
			return id, err
		}
		return a.directory.prove(ctx, name, c)
	}
	id, err := a.directory.prove(ctx, name, c)
	if errors.Is(err, ErrUnknownUser) {
		return a.byPassword(ctx, c) // so that it takes as long, and is held back alike, as a local user's wrong password
	}
	return id, err
}

// fitForDirectory excludes the empty password, which LDAP takes for an anonymous bind, and one that a server may cut at a zero byte.
func fitForDirectory(name, password string) bool {
	return name != "" && len(outside.PrefixLDAP+name) <= account.MaxUserName && registry.Plain(name) &&
		password != "" && len(password) <= maxDirectoryPassword && utf8.ValidString(password) && strings.IndexByte(password, 0) < 0
}

// SignedIn is the identity of a person whom an outside source has just proven. For any other user the error is ErrTokenInvalid.
func (a *Authority) SignedIn(user string) (Identity, error) {
	p := a.accounts().Person(user)
	if p == nil {
		return Identity{}, ErrTokenInvalid
	}
	return person(p), nil
}

func person(p *account.Person) Identity {
	return Identity{Name: p.User, verifier: p.Stamp, outside: true}
}
