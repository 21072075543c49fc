package auth

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var orders = registry.NewServiceKey("dev", "G", "orders")

func (w *world) apply(t *testing.T, commands ...command.Command) {
	t.Helper()
	for _, c := range commands {
		var err error
		if w.accounts, _, err = command.ApplyToAccounts(w.accounts, c); err != nil {
			t.Fatal(err)
		}
	}
}

// mint adds a token that may read and write in dev for an hour.
func (w *world) mint(t *testing.T, name string, signs bool) (secret string) {
	t.Helper()
	token := account.APIToken{Name: name, Signs: signs, Namespaces: []string{"dev"}, Action: "rw",
		Expires: w.clock.Add(time.Hour).UnixMilli()}
	secret = w.Mint(&token)
	if strings.Contains(fmt.Sprint(token), secret[len(secret)-20:]) {
		t.Fatal("the state holds the secret")
	}
	w.apply(t, command.TokenCreate{Token: token})
	return secret
}

func (w *world) try(c Credentials, action Action, r Resource) error {
	id, err := w.prove(c)
	return cmp.Or(err, w.Authorize(id, action, r))
}

func signed(ak, sk string, at time.Time, suffix string) Credentials {
	data := fmt.Sprint(at.UnixMilli(), suffix)
	mac := hmac.New(sha1.New, []byte(sk))
	mac.Write([]byte(data))
	return Credentials{Signature: account.Signature{
		AccessKey: ak, Data: data, MAC: base64.StdEncoding.EncodeToString(mac.Sum(nil))}}
}

func TestAPIToken_EveryFormIsLimitedAndEnds(t *testing.T) {
	w := newWorld(t)
	secret := w.mint(t, "c_i", false)
	w.accounts.Bindings = []account.RoleBinding{{Role: account.RoleAdmin, User: "token:c_i"}}
	asPassword := Credentials{User: "c_i", Password: secret}
	id, _ := w.prove(asPassword)
	login, admin, err := w.Issue(id)
	if admin || err != nil {
		t.Fatalf("login with an API token: admin %t, %v", admin, err)
	}
	expect := func(what string, r Resource, allowed bool) {
		t.Helper()
		for i, c := range []Credentials{{Token: secret}, asPassword, {Token: login}} {
			if err := w.try(c, Write, r); (err == nil) != allowed {
				t.Errorf("%s, form %d: %v", what, i, err)
			}
		}
	}
	expect("its namespace", Service(orders), true)
	expect("another namespace", Namespace("public"), false)
	expect("all namespaces", Namespace(Any), false)
	for _, bad := range []string{secret + "A", "rct_", "rct_c_i_", "rct_c_i_" + w.accounts.Token("c_i").Verifier} {
		if _, err := w.prove(Credentials{Token: bad}); err != ErrTokenInvalid {
			t.Errorf("%q: %v", bad, err)
		}
	}
	w.clock = w.clock.Add(time.Hour)
	expect("at its end", Service(orders), false)
	w.apply(t, command.TokenRevoke{Name: "c_i"})
	w.mint(t, "c_i", false)
	expect("revoked, and the name used again", Service(orders), false)
}

func TestSignature_IsBoundToTimeAndService(t *testing.T) {
	w := newWorld(t)
	sk, now, late := w.mint(t, "ak", true), w.clock, ReplayWindow+time.Millisecond
	one, all := Service(orders), Namespace("dev")
	for name, tc := range map[string]struct {
		shown  Credentials
		action Action
		on     Resource
		want   error
	}{
		"grouped":             {signed("ak", sk, now, "@@G@@orders"), Write, one, nil},
		"without a group":     {signed("ak", sk, now, "@@orders"), Write, one, nil},
		"a list":              {signed("ak", sk, now, ""), Read, all, nil},
		"a list of a group":   {signed("ak", sk, now, "@@G@@"), Read, all, nil},
		"just in time":        {signed("ak", sk, now.Add(-ReplayWindow), ""), Read, one, nil},
		"replayed late":       {signed("ak", sk, now.Add(-late), ""), Read, one, ErrSignatureExpired},
		"from the future":     {signed("ak", sk, now.Add(late), ""), Read, one, ErrSignatureExpired},
		"another service":     {signed("ak", sk, now, "@@G@@carts"), Read, one, ErrSignatureInvalid},
		"another group":       {signed("ak", sk, now, "@@H@@orders"), Read, one, ErrSignatureInvalid},
		"a service's to list": {signed("ak", sk, now, "@@G@@orders"), Read, all, ErrSignatureInvalid},
		"a list's to write":   {signed("ak", sk, now, ""), Write, one, ErrSignatureInvalid},
		"wrong secret":        {signed("ak", "guess", now, ""), Read, one, ErrSignatureInvalid},
		"unknown key":         {signed("other", sk, now, ""), Read, one, ErrSignatureInvalid},
		"no time":             {signed("ak", sk, now, "x"), Read, one, ErrSignatureInvalid},
		"another namespace":   {signed("ak", sk, now, ""), Read, Namespace("prod"), ErrDenied},
		"secret as a token":   {Credentials{Token: "rct_ak_" + sk}, Read, one, ErrTokenInvalid},
	} {
		if err := w.try(tc.shown, tc.action, tc.on); err != tc.want {
			t.Errorf("%s: %v, want %v", name, err, tc.want)
		}
	}
}

func TestGrant_EndsWithEachKindOfRevocation(t *testing.T) {
	w := newWorld(t)
	role := account.RoleBinding{Role: "dev", User: "alice"}
	permission := account.Permission{Role: "dev", Resource: "dev:*:*", Action: "r"}
	w.apply(t, command.RoleAdd{Binding: role}, command.PermissionAdd{Permission: permission})
	alice, _ := w.accounts.User("alice")
	grantOf := func(token string) grant {
		g, err := Calls{Authority: w.Authority}.Service(account.Proof{Token: token}, orders, false)
		if err != nil {
			t.Fatal(err)
		}
		return g.(grant)
	}
	user, sibling, machine := grantOf(w.Token(alice)), grantOf(w.Token(alice)), grantOf(w.mint(t, "ci", false))
	w.apply(t, command.Logout{User: "alice", Login: sibling.id.login})
	w.clock = w.clock.Add(2 * DefaultTokenTTL)
	if !user.Holds() || sibling.Holds() || machine.Holds() {
		t.Fatalf("expired login %t, logged out %t, ended API token %t", user.Holds(), sibling.Holds(), machine.Holds())
	}
	before := w.accounts
	for _, c := range []command.Command{
		command.UserUpdate{User: w.set(t, "alice", "changed")}, command.UserDelete{Name: "alice"},
		command.RoleRemove{Binding: role}, command.PermissionRemove{Permission: permission},
	} {
		w.accounts = before
		if w.apply(t, c); user.Holds() {
			t.Errorf("the grant outlives %T", c)
		}
	}
}

func TestGrant_EndsWithTheAdministratorsRole(t *testing.T) {
	w := newWorld(t)
	alice, _ := w.accounts.User("alice")
	w.apply(t, command.UserCreate{User: account.User{Name: "other", Hash: alice.Hash}},
		command.AdminSet{User: "other", Admin: true}, command.AdminSet{User: "alice", Admin: true})
	calls, proof := Calls{Authority: w.Authority}, account.Proof{Token: w.Token(alice)}
	g, err := calls.Service(proof, orders, false)
	if err != nil || !g.Holds() {
		t.Fatal(err)
	}
	if w.apply(t, command.AdminSet{User: "alice"}); g.Holds() {
		t.Error("the grant outlives the role")
	}
}
