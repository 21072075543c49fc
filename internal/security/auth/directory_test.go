package auth

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// slowDirectory takes 10 ms to accept the password right, for anybody, as LDAP_ann.
type slowDirectory struct {
	mu                     sync.Mutex
	asked, atOnce, busiest int
	removed                bool
}

func (d *slowDirectory) SignIn(ctx context.Context, _, password string) (string, error) {
	d.mu.Lock()
	d.asked++
	d.atOnce++
	d.busiest = max(d.busiest, d.atOnce)
	right := password == "right" && !d.removed
	d.mu.Unlock()
	time.Sleep(10 * time.Millisecond)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.atOnce--; ctx.Err() != nil {
		return "", ctx.Err()
	} else if !right {
		return "", ErrUnknownUser
	}
	return "LDAP_ann", nil
}

func withDirectory(t *testing.T, test func(*testing.T, *world, *slowDirectory)) {
	synctest.Test(t, func(t *testing.T) {
		w, d := &world{accounts: &account.Accounts{Key: NewKey()}}, &slowDirectory{}
		w.Authority = New(Options{Accounts: func() *account.Accounts { return w.accounts }, Cost: bcrypt.MinCost, Directory: d})
		w.set(t, "alice", "secret")
		w.apply(t, command.PersonSet{Person: account.Person{User: "LDAP_ann", Issuer: account.IssuerLDAP, Subject: "ann", Stamp: "s", Roles: []string{"dev"}}},
			command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "dev:*:*", Action: "r"}})
		test(t, w, d)
	})
}

var annLogsIn = Credentials{User: "ann", Password: "right", Address: "127.0.0.1", Login: true}

func TestDirectory_AFleetSharesFewChecks(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		var fleet sync.WaitGroup
		for i := range 2_000 { // within two seconds
			fleet.Go(func() {
				time.Sleep(time.Duration(i) * time.Millisecond)
				began := time.Now()
				if id, err := w.Authenticate(t.Context(), annLogsIn); err != nil || id.Name != "LDAP_ann" || time.Since(began) > 2*checkEvery {
					t.Errorf("login %d: %q, %v after %s", i, id.Name, err, time.Since(began))
				}
			})
		}
		if fleet.Wait(); d.asked > 10 {
			t.Errorf("the directory was asked %d times", d.asked)
		}
		for i := range 100 {
			fleet.Go(func() {
				if _, err := w.Authenticate(t.Context(), Credentials{User: fmt.Sprint("person", i), Password: "right"}); err != nil {
					t.Error(err)
				}
			})
		}
		if fleet.Wait(); d.busiest != checksAtOnce || len(w.directory.waiting)+len(w.directory.running) > 0 {
			t.Errorf("%d checks at once, and %d left over", d.busiest, len(w.directory.waiting)+len(w.directory.running))
		}
	})
}

func TestDirectory_ALoginIsAlwaysCheckedAndARequestWithinAMinute(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		request := annLogsIn
		request.Login = false
		for _, c := range []Credentials{annLogsIn, request} {
			d.removed = false
			if _, err := w.Authenticate(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			d.removed = true
			if _, err := w.Authenticate(t.Context(), request); err != nil {
				t.Errorf("a request right after a check: %v", err)
			}
			if !c.Login {
				time.Sleep(reuseFor)
			}
			if _, err := w.Authenticate(t.Context(), c); !errors.Is(err, ErrUnknownUser) {
				t.Errorf("login %t after the removal: %v", c.Login, err)
			}
		}
	})
}

func TestDirectory_GetsNoLocalOrEmptyPassword(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		for _, c := range [][2]string{{"alice", "right"}, {"ann", ""}, {"ann", "right\x00"}, {"LDAP_", "right"}, {"ci", "rct_ci_REVOKED"}} {
			if _, err := w.Authenticate(t.Context(), Credentials{User: c[0], Password: c[1]}); !errors.Is(err, ErrUnknownUser) || d.asked > 0 {
				t.Fatalf("%q: %v, asked %d times", c, err, d.asked)
			}
		}
	})
}

func TestDirectory_GuessesAreSlowedBeforeTheyReachIt(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		defer cancel()
		var guessers sync.WaitGroup
		for i := range 200 {
			guessers.Go(func() {
				user := []string{"ann", "ANN", "LDAP_ann", " ann", "ａnn  "}[i%5]
				if _, err := w.Authenticate(ctx, Credentials{User: user, Password: fmt.Sprint(i), Address: "127.0.0.2"}); err == nil {
					t.Error("a guess passed")
				}
			})
		}
		if _, err := w.Authenticate(t.Context(), annLogsIn); err != nil {
			t.Errorf("her own login: %v", err)
		}
		if guessers.Wait(); d.asked > checksAtOnce+freeTries+5 {
			t.Errorf("%d guesses in five seconds", d.asked)
		}
	})
}

func TestDirectory_ALoginOutlivesTheOneThatItShared(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, _ *slowDirectory) {
		if _, err := w.Authenticate(t.Context(), annLogsIn); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), checkEvery/2)
		defer cancel()
		go func() { _, _ = w.Authenticate(ctx, annLogsIn) }()
		synctest.Wait()
		if _, err := w.Authenticate(t.Context(), annLogsIn); err != nil {
			t.Error(err)
		}
	})
}

func TestGrant_OfAPersonEndsWithTheirLastToken(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, _ *slowDirectory) {
		logIn := func() string {
			id, err := w.Authenticate(t.Context(), annLogsIn)
			token, _, issued := w.Issue(id)
			if err != nil || issued != nil {
				t.Fatal(err, issued)
			}
			return token
		}
		g, err := Calls{Authority: w.Authority}.Service(account.Proof{Token: logIn()}, orders, false)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(DefaultTokenTTL / 2)
		logIn()
		if time.Sleep(DefaultTokenTTL - 2*time.Second); !g.Holds() {
			t.Error("it ended although she logged in again")
		}
		if time.Sleep(2 * time.Second); g.Holds() {
			t.Error("it outlasts her last token")
		}
	})
}

func TestDirectory_AFleetWithAnOldPasswordSharesChecksToo(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		var fleet sync.WaitGroup
		for i := range 200 { // within two seconds
			fleet.Go(func() {
				time.Sleep(time.Duration(i) * 10 * time.Millisecond)
				if _, err := w.Authenticate(t.Context(), Credentials{User: "ann", Password: "old", Address: fmt.Sprint("127.0.1.", i)}); err == nil {
					t.Error("it passed")
				}
			})
		}
		if fleet.Wait(); d.asked > 10 {
			t.Errorf("the directory was asked %d times", d.asked)
		}
	})
}

func TestDirectory_ACheckOutlastsAnImpatientCaller(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, _ *slowDirectory) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if _, _ = w.Authenticate(ctx, annLogsIn); w.directory.remembered("ann", annLogsIn).Name == "" {
			t.Error("the check ended with the request")
		}
	})
}
