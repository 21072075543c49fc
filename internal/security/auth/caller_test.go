package auth

import (
	"errors"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// callWith reads a service as a gRPC call with password headers does.
func (w *world) callWith(t *testing.T, user, password string) (account.Grant, error) {
	t.Helper()
	calls := Calls{Authority: w.Authority, Refused: func(string, string, error) {}}
	verdict, err := calls.Password(t.Context(), user, password, "127.0.0.1", nil)
	if err != nil {
		t.Fatal(err)
	}
	return calls.Service(account.Proof{Password: verdict}, orders, false)
}

func TestCalls_ADirectorysPasswordEndsWithinAMinute(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, d *slowDirectory) {
		var g account.Grant
		var err error
		for range 60 {
			if g, err = w.callWith(t, "ann", "right"); err != nil || d.asked != 1 {
				t.Fatalf("%v after %d checks", err, d.asked)
			}
			d.removed = true
			time.Sleep(time.Second)
		}
		if _, err := w.callWith(t, "ann", "right"); !errors.Is(err, ErrUnknownUser) {
			t.Errorf("a minute after the change: %v", err)
		}
		if !g.Holds() {
			t.Error("her connection ends sooner than after a login")
		}
		if time.Sleep(DefaultTokenTTL); g.Holds() {
			t.Error("her connection lasts longer than after a login")
		}
	})
}

func TestCalls_HashAPasswordOnceAndSlowWrongOnes(t *testing.T) {
	withDirectory(t, func(t *testing.T, w *world, _ *slowDirectory) {
		hashed := 0
		w.matches = func(hash, password string) bool { hashed++; return matches(hash, password) }
		for range 10 {
			if _, err := w.callWith(t, "alice", "secret"); errors.Is(err, ErrUnknownUser) || hashed != 1 {
				t.Fatalf("%v after %d hashes", err, hashed)
			}
		}
		began := time.Now()
		for range freeTries + 1 {
			if _, err := w.callWith(t, "alice", "wrong"); !errors.Is(err, ErrUnknownUser) {
				t.Fatal(err)
			}
		}
		if waited := time.Since(began); waited < firstWait {
			t.Errorf("the wrong ones took %s", waited)
		}
	})
}
