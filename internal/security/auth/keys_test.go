package auth

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
)

func (w *world) rotate(t *testing.T, grace time.Duration) {
	t.Helper()
	c := rotation.Change{Of: keyring.PrintOf(w.accounts.Key), Next: NewKey(), GraceMs: grace.Milliseconds(), At: w.clock.UnixMilli()}
	next, err := c.Apply(w.accounts)
	if err != nil {
		t.Fatal(err)
	}
	w.accounts = next
}

func (w *world) aliceToken() string {
	alice, _ := w.accounts.User("alice")
	return w.Token(alice)
}

func (w *world) wantToken(t *testing.T, what, token string, want error) Identity {
	t.Helper()
	id, err := w.Verify(token)
	if err != want {
		t.Errorf("%s: %v, want %v", what, err, want)
	}
	return id
}

func TestKeys_ATokenEndsWithItsKeysGraceAndAConnectionOnlyWithNow(t *testing.T) {
	w := newWorld(t)
	token, loggedOut := w.aliceToken(), w.aliceToken()
	connection := w.wantToken(t, "before", token, nil)
	w.rotate(t, time.Hour)
	w.wantToken(t, "in the grace", token, nil)
	if name := w.Claimed(Credentials{Token: token}); name != "alice" {
		t.Errorf("the audit log would name %q", name)
	}
	login, _ := w.wantToken(t, "before its log-out", loggedOut, nil).Login()
	w.apply(t, command.Logout{User: "alice", Login: login})
	w.wantToken(t, "after its log-out", loggedOut, ErrTokenInvalid)

	newer := w.aliceToken()
	w.clock = w.clock.Add(time.Hour)
	w.wantToken(t, "after the grace", token, ErrTokenInvalid)
	w.wantToken(t, "of the new key", newer, nil)
	w.rotate(t, time.Hour)
	if err := w.Present(connection); err != nil {
		t.Errorf("the connection has ended with the grace: %v", err)
	}
	w.rotate(t, 0)
	w.wantToken(t, "after --now", newer, ErrTokenInvalid)
	if err := w.Present(connection); err != ErrTokenInvalid {
		t.Errorf("the connection after --now: %v", err)
	}
}

func TestKeys_AnAPITokenOutlastsItsLogins(t *testing.T) {
	w := newWorld(t)
	secret := w.mint(t, "ci", false)
	id, _ := w.bySecret(secret)
	login, _, _ := w.Issue(id)
	byLogin := w.wantToken(t, "before", login, nil)
	w.rotate(t, 0)
	w.wantToken(t, "its login", login, ErrTokenInvalid)
	if w.Present(byLogin) == nil || w.Present(id) != nil || w.try(Credentials{Token: secret}, Read, Service(orders)) != nil {
		t.Error("only what the login has opened must end")
	}
}

// The token and the secret were made by 1.2.0's algorithms, written out in another language.
func TestKeys_CredentialsOfEarlierReleasesOutlastARotation(t *testing.T) {
	const (
		token  = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbGljZSIsImV4cCI6MTgwMDAxODAwMCwidmVyIjoiZDA0Yjk4ZjQ4ZThmOGJjYyIsImp0aSI6IkFCQ0RFRkdISUpLTE1OT1AifQ.csJ07R5NJ6YehZigwp3s4TwN6W2s1DpikF2LDbiE8z4"
		secret = "cf7646bbea803bd2310333c6db40ebd7617a74aae50a7bed0c4c7c7b92a8c526"
	)
	w := newWorld(t)
	key := &account.APIToken{Name: "ci", Signs: true, Verifier: strings.Repeat("5", 64)}
	w.accounts = &account.Accounts{Key: strings.Repeat("ab", 32), Users: []account.User{{Name: "alice", Hash: "hash"}}, Tokens: []*account.APIToken{key}}
	if claimedKey(w.aliceToken()) != 0 {
		t.Error("a token of the first key has a claim that those releases lack")
	}
	for range 3 {
		w.wantToken(t, "the token", token, nil)
		if got := secretKey(w.accounts, key); got != secret {
			t.Errorf("the secret is %s", got)
		}
		w.rotate(t, time.Hour)
	}
}

func TestKeys_OnlyATokenOfAnUnknownKeyMakesANodeCatchUp(t *testing.T) {
	w := newWorld(t)
	first := w.aliceToken()
	w.rotate(t, 0)
	ended := w.aliceToken()
	w.rotate(t, 0)
	behind, present := w.accounts, w.aliceToken()
	w.rotate(t, time.Hour)
	ahead, newest := w.accounts, w.aliceToken()

	w.accounts = behind
	w.catchUp = func(context.Context) error { return registry.ErrNoLeader }
	for _, token := range []string{first, ended, present + "x", "no token", secretPrefix + "ci_x"} {
		_, err := w.Authenticate(t.Context(), Credentials{Token: token})
		if err != ErrTokenInvalid || (Calls{Authority: w.Authority}).AwaitKey(t.Context(), token) != nil {
			t.Errorf("%s: %v", token, err)
		}
	}
	if _, err := w.Authenticate(t.Context(), Credentials{Token: newest}); Refused(err) || !errors.Is(err, registry.ErrNotReady) {
		t.Errorf("without a leader: %v", err)
	}
	w.catchUp = func(context.Context) error {
		w.accounts = ahead
		return nil
	}
	if _, err := w.Authenticate(t.Context(), Credentials{Token: newest}); err != nil {
		t.Errorf("with a leader: %v", err)
	}
}
