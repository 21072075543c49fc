package auth

import (
	"cmp"
	"context"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// Credentials are what a caller shows, taken from wherever the protocol has them. A token
// counts first, then user and password, then a signature.
type Credentials struct {
	// Token is a login token or the secret of an API token.
	Token string
	// User and Password may also be the name and secret of an API token: Nacos clients have no
	// setting for a token.
	User, Password string
	Signature      account.Signature
	// Address is where the caller is, for slowing those who guess: the address of the peer,
	// or what Proxies.Client makes of it. No text of the caller's own choice.
	Address string
	// Login says that the caller asks for a token. A directory is then asked anew, not by a recent check.
	Login bool
	// repeated says that the same connection has proven this user and password before, so they are no guess.
	repeated bool
}

// Empty reports whether the caller is anonymous.
func (c Credentials) Empty() bool {
	return c.Token == "" && c.User == "" && c.Signature.AccessKey == ""
}

// Identity is a caller who proved to be a user or to hold an API token. It says what was proven
// then: Authorize looks whether it still holds. The zero Identity is nobody. It can be compared
// and kept, for a connection that shows its credentials once.
type Identity struct {
	// Name is the user's, or `token:NAME`. A user may have such a name too: ask APIToken.
	Name     string
	token    string
	verifier string // the user's password hash, the person's stamp or the API token's verifier
	outside  bool   // the user is an account.Person
	key      string // that has signed the login token, "" for any other credential
	login    account.Login
	scope    scope
}

// APIToken returns the name of the caller's API token, "" for a user.
func (id Identity) APIToken() string { return id.token }

// Login returns the login token that a user showed; ok is false for any other credential.
func (id Identity) Login() (login account.Login, ok bool) {
	return id.login, id.login != account.Login{}
}

// Authenticate proves a caller. A user's password may have to wait, see Password, and so may a token of a key that this
// node has yet to learn. No credentials are an ErrUnknownUser. Errors for which Refused is false say that this node cannot
// tell now.
func (a *Authority) Authenticate(ctx context.Context, c Credentials) (Identity, error) {
	if c.Token != "" || c.User == "" {
		return a.byTokenOrSignature(ctx, c)
	}
	if nameInSecret(c.Password) == c.User {
		if id, err := a.bySecret(c.Password); err != ErrTokenInvalid { // else it may be a user's password
			return id, err
		}
	} else if a.directory != nil {
		return a.byAnyPassword(ctx, c)
	}
	return a.byPassword(ctx, c)
}

func (a *Authority) byPassword(ctx context.Context, c Credentials) (Identity, error) {
	u, err := a.password(ctx, c)
	return Identity{Name: u.Name, verifier: u.Hash}, err
}

func (a *Authority) byTokenOrSignature(ctx context.Context, c Credentials) (Identity, error) {
	id, err := a.withoutPassword(c)
	if err != ErrTokenInvalid {
		return id, err
	}
	if err := a.awaitKey(ctx, c.Token); err != nil {
		return Identity{}, err
	}
	return a.withoutPassword(c)
}

func (a *Authority) withoutPassword(c Credentials) (Identity, error) {
	switch {
	case strings.HasPrefix(c.Token, secretPrefix):
		return a.bySecret(c.Token)
	case c.Token != "":
		return a.Verify(c.Token)
	case c.Signature.AccessKey != "":
		return a.bySignature(c.Signature)
	}
	return Identity{}, ErrNoCredentials
}

// Claimed returns whose credentials c claims to be, for the audit log. It is "" unless the cluster
// knows the name: an unknown one may be a password in the wrong field.
func (a *Authority) Claimed(c Credentials) string {
	accounts := a.accounts()
	if t, ok := a.open(accounts, c.Token); ok {
		return t.Subject
	}
	if u, found := accounts.User(c.User); found {
		return u.Name
	}
	if p := accounts.PersonOf(account.IssuerLDAP, outside.SubjectOf(c.User)); p != nil {
		return p.User
	}
	if t := accounts.Token(cmp.Or(nameInSecret(c.Token), c.User, c.Signature.AccessKey)); t != nil {
		return machine(t).Name
	}
	return ""
}

// MayHold reports whether credentials can be right. It is cheap, and false only for a user whom neither the cluster nor a directory can know.
func (a *Authority) MayHold(c Credentials) bool {
	return c.Token != "" || a.directory != nil || a.Claimed(c) != ""
}

// Issue is a login token for a caller who was proven, good at every node, and whether he is an
// administrator. It does not block. Errors are those of Authorize, but ErrDenied.
func (a *Authority) Issue(id Identity) (token string, admin bool, err error) {
	if err := a.Present(id); err != nil {
		return "", false, err
	}
	return a.tokenOf(id), a.Administer(id) == nil, nil
}

// Authorize is nil when a caller may do something, as the accounts are now: it does not
// block. The error is ErrUnknownUser for nobody, ErrTokenInvalid after a revocation,
// ErrTokenExpired after the end of an API token, ErrSignatureInvalid for what the signature does
// not name, ErrDenied without a permission.
func (a *Authority) Authorize(id Identity, action Action, r Resource) error {
	_, err := a.permission(id, action, r)
	return err
}

// permission is Authorize, and also returns the permission that decides.
func (a *Authority) permission(id Identity, action Action, r Resource) (account.Permission, error) {
	return a.decide(id, action, r, allOf)
}

func (a *Authority) decide(id Identity, action Action, r Resource, need extent) (by account.Permission, err error) {
	accounts, err := a.present(id)
	kind, allowed := r.Kind.rules(), false
	switch {
	case err != nil:
		return by, err
	case kind == nil:
		return by, ErrDenied
	case id.token != "" && kind.noTokenActions != nil && kind.tokenActions(accounts.Token(id.token)) == "":
		return by, kind.noTokenActions
	case !id.scope.covers(r, action):
		return by, ErrSignatureInvalid
	case id.token != "":
		by, allowed = tokenAllows(accounts.Token(id.token), r, action, need)
	default:
		by, allowed = allowedBy(accounts, id.Name, r, action, need)
	}
	if !allowed {
		return by, ErrDenied
	}
	return by, nil
}

// Administer is nil for an administrator. Errors are those of Authorize.
func (a *Authority) Administer(id Identity) error {
	accounts, err := a.present(id)
	if err == nil && (id.token != "" || !Admin(accounts, id.Name)) {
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

// confirmed returns id unless it is revoked or has ended.
func (a *Authority) confirmed(id Identity) (Identity, error) {
	if err := a.Present(id); err != nil {
		return Identity{}, err
	}
	return id, nil
}

func (a *Authority) present(id Identity) (*account.Accounts, error) {
	accounts := a.accounts()
	switch {
	case id.Name == "":
		return nil, ErrUnknownUser
	case id.key != "" && !keyHolds(accounts, id.key):
		return nil, ErrTokenInvalid
	case id.token != "":
		t := accounts.Token(id.token)
		if t == nil || t.Verifier != id.verifier {
			return nil, ErrTokenInvalid
		}
		now := a.wall()
		if a.tokenUsed != nil {
			a.tokenUsed(t, now)
		}
		if now.UnixMilli() >= t.Expires {
			return nil, ErrTokenExpired
		}
	default:
		now := userIdentity(accounts, id.Name)
		login, byToken := id.Login()
		if now.Name == "" || now.verifier != id.verifier || byToken && accounts.LoggedOut(id.Name, login) {
			return nil, ErrTokenInvalid
		}
	}
	return accounts, nil
}

// userIdentity is a user as a login would prove them now, or nobody.
func userIdentity(accounts *account.Accounts, name string) Identity {
	if p := accounts.Person(name); p != nil {
		return person(p)
	}
	u, _ := accounts.User(name)
	return Identity{Name: u.Name, verifier: u.Hash}
}
