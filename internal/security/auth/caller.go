package auth

import (
	"context"
	"crypto/sha256"
	"errors"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// Caller authenticates a call, for requests that name any number of resources.
func (c Calls) Caller(p account.Proof) (account.Caller, error) {
	who, err := c.authenticate(p)
	if err != nil {
		return nil, err
	}
	return who, nil
}

// WritesAny is nil if the caller may write some configuration, or else some service.
func (c Calls) WritesAny(p account.Proof, configs bool) error {
	who, err := c.authenticate(p)
	if err != nil {
		return err
	}
	if configs {
		return c.Authority.AuthorizeAny(who.id, Write, KindConfig)
	}
	return c.Authority.AuthorizeAny(who.id, Write, KindNaming)
}

// Password judges the user and password that came with a call from an address. It blocks like Authority.Authenticate.
// earlier is the caller that a password last authenticated on the same connection, or nil. The error says that this node cannot tell now.
func (c Calls) Password(ctx context.Context, user, password, address string, earlier account.Caller) (account.Verdict, error) {
	a, shown := c.Authority, Credentials{User: user, Password: password, Address: address}
	by := shownPassword{user, a.proven.digest(password)}
	if who, known := earlier.(knownCaller); known {
		shown.repeated = who.by == by
	}
	id, err := a.Authenticate(ctx, shown)
	switch {
	case Refused(err):
		c.Refused(a.Claimed(shown), address, err)
		return account.Verdict{Refusal: err}, nil
	case err != nil:
		if wrong, is := errors.AsType[unansweredError](err); is {
			c.Refused(a.Claimed(shown), address, wrong.Refusal())
		}
		return account.Verdict{}, err
	case id.outside: // the connection lasts as it would after a login
		a.renewals.note(id.Name, a.wall().Add(a.ttl).Unix(), a.wall)
	}
	return account.Verdict{Caller: knownCaller{calls: c, id: id, by: by}}, nil
}

func (c Calls) authenticate(p account.Proof) (knownCaller, error) {
	who, err := c.identify(p)
	if err != nil && c.Advise != nil {
		err = c.Advise(err)
	}
	return who, err
}

func (c Calls) identify(p account.Proof) (knownCaller, error) {
	if who, known := p.Password.Caller.(knownCaller); known || p.Password.Refusal != nil {
		return who, p.Password.Refusal
	}
	id, err := c.Authority.withoutPassword(Credentials{Token: p.Token, Signature: p.Signature})
	who := knownCaller{calls: c, proof: p, id: id}
	if err != nil {
		who.report(err)
	}
	return who, err
}

// knownCaller implements account.Caller.
type knownCaller struct {
	calls Calls
	proof account.Proof
	id    Identity
	by    shownPassword // zero for any other credential
}

type shownPassword struct {
	user   string
	digest [sha256.Size]byte
}

func (c knownCaller) Name() string { return c.id.Name }

func (c knownCaller) Config(namespace, group, dataID string, write bool) (account.Grant, error) {
	action := Read
	if write {
		action = Write
	}
	return c.may(action, Config(namespace, group, dataID))
}

// SomeConfig asks to read any one of the configurations that match, where `*` stands for any text.
func (c knownCaller) SomeConfig(namespace, group, dataID string) (account.Grant, error) {
	return c.granted(c.calls.Authority.permissionForSome(c.id, Read, Config(namespace, group, dataID)))
}

func (c knownCaller) may(action Action, r Resource) (account.Grant, error) {
	return c.granted(c.calls.Authority.permission(c.id, action, r))
}

func (c knownCaller) granted(by account.Permission, err error) (account.Grant, error) {
	if err != nil {
		c.report(err)
		return nil, err
	}
	c.id.scope = scope{} // all signatures of one key are one grant
	return grant{c.calls.Authority, c.id, by}, nil
}

// report passes on a credential that was not accepted.
func (c knownCaller) report(err error) {
	if shown := (Credentials{Token: c.proof.Token, Signature: c.proof.Signature}); !shown.Empty() && !errors.Is(err, ErrDenied) {
		c.calls.Refused(c.calls.Authority.Claimed(shown), c.proof.Address, err)
	}
}
