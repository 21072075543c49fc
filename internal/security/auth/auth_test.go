package auth

import (
	"context"
	"encoding/base64"
	"errors"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// world is an Authority over accounts that a test changes, with a clock of its own.
type world struct {
	*Authority
	accounts *account.Accounts
	clock    time.Time
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{accounts: &account.Accounts{Key: NewKey()}, clock: time.Unix(1_800_000_000, 0)}
	w.Authority = New(Options{Accounts: func() *account.Accounts { return w.accounts }, Cost: bcrypt.MinCost,
		Now: func() time.Time { return w.clock }})
	w.set(t, "alice", "secret")
	return w
}

func (w *world) set(t *testing.T, name, password string) account.User {
	t.Helper()
	hash, err := w.Hash(context.Background(), password)
	if err != nil {
		t.Fatal(err)
	}
	u := account.User{Name: name, Hash: hash}
	next, err := w.accounts.SetUser(u)
	if errors.Is(err, registry.ErrUserNotFound) {
		next, err = w.accounts.AddUser(u)
	}
	if err != nil {
		t.Fatal(err)
	}
	w.accounts = next
	return u
}

func (w *world) login(user, password, address string) error {
	_, err := w.Password(context.Background(), user, password, address)
	return err
}

func TestPassword(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for range 2 { // the second time from memory
		if err := w.login("alice", "secret", "a"); err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range [][2]string{{"alice", "Secret"}, {"alice", ""}, {"bob", "secret"}, {"", ""}} {
		if err := w.login(tc[0], tc[1], "b"); !errors.Is(err, ErrUnknownUser) {
			t.Errorf("%q %q: %v", tc[0], tc[1], err)
		}
	}
	w.set(t, "alice", "changed")
	if err := w.login("alice", "secret", "c"); !errors.Is(err, ErrUnknownUser) {
		t.Errorf("the old password: %v", err)
	}
	if err := w.login("alice", "changed", "c"); err != nil {
		t.Error(err)
	}
}

// With the signing key of the sample configuration anybody made tokens of an administrator
// (alibaba/nacos #10060, #7127, #13697); there is none here, each cluster makes its own.
func TestToken(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alice, _ := w.accounts.User("alice")
	token := w.Token(alice)
	if got, err := w.Verify(token); err != nil || got.Name != alice.Name {
		t.Fatal(got, err)
	}
	parts := strings.Split(token, ".")
	none := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`))
	other := base64.RawURLEncoding.EncodeToString([]byte(`{"sub":"admin","exp":9999999999,"ver":"` + version(alice.Hash) + `"}`))
	for name, bad := range map[string]string{
		"empty": "", "dots": "...", "no signature": parts[0] + "." + parts[1] + ".", "alg none": none + "." + parts[1] + ".",
		"none with a signature": none + "." + parts[1] + "." + encode(sign(w.accounts.Key, none+"."+parts[1])),
		"other user":            parts[0] + "." + other + "." + parts[2],
		"sample key":            parts[0] + "." + parts[1] + "." + encode(sign("SecretKey012345678901234567890123456789012345678901234567890123456789", parts[0]+"."+parts[1])),
		"empty key":             parts[0] + "." + parts[1] + "." + encode(sign("", parts[0]+"."+parts[1])),
		"long":                  strings.Repeat("x", maxToken) + token,
	} {
		if _, err := w.Verify(bad); !errors.Is(err, ErrTokenInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
	w.clock = w.clock.Add(DefaultTokenTTL)
	if _, err := w.Verify(token); !errors.Is(err, ErrTokenExpired) {
		t.Errorf("expired: %v", err)
	}
	token = w.Token(alice)
	w.set(t, "alice", "changed")
	if _, err := w.Verify(token); !errors.Is(err, ErrTokenInvalid) {
		t.Errorf("after a change of the password: %v", err)
	}
	w.accounts = &account.Accounts{Users: w.accounts.Users}
	if _, err := w.Verify(token); !errors.Is(err, ErrTokenInvalid) || w.Token(alice) != "" {
		t.Errorf("without a key: %v", err)
	}
}

func TestAllowed(t *testing.T) {
	t.Parallel()
	a := &account.Accounts{
		Bindings:    []account.RoleBinding{{Role: account.RoleAdmin, User: "root"}, {Role: "dev", User: "alice"}, {Role: "watch", User: "bob"}},
		Permissions: []account.Permission{{Role: "dev", Resource: "dev:*:*", Action: "rw"}, {Role: "watch", Resource: "dev:*:*", Action: "r"}},
	}
	dev := Namespace("dev")
	for _, tc := range []struct {
		user   string
		r      Resource
		action Action
		want   bool
	}{
		{"root", Namespace(Any), Write, true}, {"alice", dev, Write, true}, {"alice", Namespace("prod"), Read, false},
		{"bob", dev, Read, true}, {"bob", dev, Write, false}, {"nobody", dev, Read, false}, {"", dev, Read, false},
	} {
		if got := Allowed(a, tc.user, tc.r, tc.action); got != tc.want {
			t.Errorf("%s %c %+v: %t", tc.user, tc.action, tc.r, got)
		}
	}
}
