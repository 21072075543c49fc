package auth

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func (w *world) prove(c Credentials) (Identity, error) {
	return w.Authenticate(context.Background(), c)
}

// A caller is proven by a token or by user and password, and what he may do is asked of the
// accounts as they are at that moment.
func TestAuthority_AuthenticateAndAuthorize(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.set(t, "root", "r")
	w.accounts.Bindings = []account.RoleBinding{{Role: account.RoleAdmin, User: "root"}, {Role: "dev", User: "alice"}}
	w.accounts.Permissions = []account.Permission{{Role: "dev", Resource: "prod:DEFAULT_GROUP:naming/a", Action: "r"}}
	account, _ := w.accounts.User("alice")
	alice, err := w.prove(Credentials{User: "alice", Password: "secret", Address: "192.0.2.1"})
	if err != nil || alice.Name != "alice" {
		t.Fatal(alice, err)
	}
	if byToken, err := w.prove(Credentials{Token: w.Token(account), User: "root", Password: "wrong"}); err != nil || byToken.Name != alice.Name {
		t.Errorf("by a token: %v, %v", byToken, err)
	}
	root, err := w.prove(Credentials{User: "root", Password: "r"})
	if err != nil {
		t.Fatal(err)
	}
	a := Resource{"prod", "DEFAULT_GROUP", "a", KindNaming}
	for name, tc := range map[string]struct{ got, want error }{
		"the service":          {w.Authorize(alice, Read, a), nil},
		"writing it":           {w.Authorize(alice, Write, a), ErrDenied},
		"another":              {w.Authorize(alice, Read, Resource{"prod", "DEFAULT_GROUP", "b", KindNaming}), ErrDenied},
		"the whole namespace":  {w.Authorize(alice, Read, Namespace("prod")), ErrDenied},
		"an administrator":     {w.Authorize(root, Write, Namespace(Any)), nil},
		"administering":        {w.Administer(root), nil},
		"administering denied": {w.Administer(alice), ErrDenied},
		"nobody":               {w.Authorize(Identity{}, Read, a), ErrUnknownUser},
		"nobody administers":   {w.Administer(Identity{}), ErrUnknownUser},
		"made up":              {w.Authorize(Identity{Name: "root"}, Read, a), ErrTokenInvalid},
		"present":              {w.Present(alice), nil},
	} {
		if tc.got != tc.want {
			t.Errorf("%s: %v, want %v", name, tc.got, tc.want)
		}
	}
	for _, c := range []Credentials{{}, {User: "alice"}, {Password: "secret"}, {User: "alice", Password: "x"}, {User: "bob", Password: "secret"}, {Token: "x"}} {
		if id, err := w.prove(c); !Refused(err) || id != (Identity{}) {
			t.Errorf("%+v: %v, %v", c, id, err)
		}
	}
	w.set(t, "alice", "changed")
	if err := w.Authorize(alice, Read, a); err != ErrTokenInvalid {
		t.Errorf("after a change of the password: %v", err)
	}
}

// What says no to a caller is told apart from what says nothing of him.
func TestRefused(t *testing.T) {
	t.Parallel()
	for _, err := range []error{ErrUnknownUser, ErrTokenInvalid, ErrTokenExpired, ErrDenied, &SlowedError{Wait: 1}, fmt.Errorf("x: %w", ErrDenied)} {
		if !Refused(err) {
			t.Errorf("%v is no refusal", err)
		}
	}
	if slowed := error(&SlowedError{Wait: 1}); !errors.Is(slowed, ErrUnknownUser) || slowed.Error() != ErrUnknownUser.Error() {
		t.Errorf("a slowed refusal is %v", slowed)
	}
	for _, err := range []error{nil, registry.ErrOverloaded, context.Canceled} {
		if Refused(err) {
			t.Errorf("%v is a refusal", err)
		}
	}
}

// TestTokenOfADeletedUser_Ends: what was proven ends with the account, also when one of the
// same name and password is made again.
func TestTokenOfADeletedUser_Ends(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	account, _ := w.accounts.User("alice")
	token := w.Token(account)
	alice, err := w.prove(Credentials{Token: token})
	if err != nil {
		t.Fatal(err)
	}
	gone := func(when string) {
		t.Helper()
		if _, err := w.Verify(token); err != ErrTokenInvalid {
			t.Errorf("%s the token: %v", when, err)
		}
		if err := w.Present(alice); err != ErrTokenInvalid {
			t.Errorf("%s what was proven: %v", when, err)
		}
	}
	if w.accounts, err = w.accounts.DropUser("alice"); err != nil {
		t.Fatal(err)
	}
	gone("deleted,")
	w.set(t, "alice", "secret")
	gone("made again,")
	w.set(t, "alice", "secret")
	gone("with the same password set again,")
}
