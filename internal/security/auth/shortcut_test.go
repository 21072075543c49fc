package auth

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// passesAtOnce tries a password as a caller who hangs up instead of waiting.
func (w *world) passesAtOnce(user, password, address string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	began := time.Now()
	_, err := w.Authenticate(ctx, Credentials{User: user, Password: password, Address: address})
	return err == nil && time.Since(began) == 0
}

func TestShortcut_TellsNothingToWhoDoesNotWait(t *testing.T) {
	for user, right := range map[string]string{"alice": "secret", "ann": "right"} {
		withDirectory(t, func(t *testing.T, w *world, _ *slowDirectory) {
			if _, err := w.Authenticate(t.Context(), Credentials{User: user, Password: right, Address: "127.0.0.1"}); err != nil {
				t.Fatal(err)
			}
			for i := range 100 {
				w.passesAtOnce(user, fmt.Sprint("guess", i), "127.0.0.2")
			}
			if w.passesAtOnce(user, right, "127.0.0.2") {
				t.Errorf("%s: the 101st guess was judged at once", user)
			}
			if !w.passesAtOnce(user, right, "127.0.0.1") {
				t.Errorf("%s is slowed at another address", user)
			}
			began := time.Now()
			_, err := w.Authenticate(t.Context(), Credentials{User: user, Password: right, Address: "127.0.0.2"})
			if took := time.Since(began); err != nil || took > 2*longestWait {
				t.Errorf("%s, who waits: %v after %s", user, err, took)
			}
		})
	}
}

func TestShortcut_AnOutdatedPasswordSlowsNoNeighbour(t *testing.T) {
	inSlowWorld(t, map[string]string{"alice": "new"}, func(t *testing.T, w *world) {
		w.took(t, "alice", "new", "127.0.0.1")
		for range 100 {
			w.passesAtOnce("alice", "old", "127.0.0.1")
			_ = w.login("alice", "older", "127.0.0.1")
			if !w.passesAtOnce("alice", "new", "127.0.0.1") {
				t.Fatal("the right password has to wait")
			}
			time.Sleep(time.Minute)
		}
	})
}

func TestShortcut_AuditsAMissThatGotNoTurn(t *testing.T) {
	inSlowWorld(t, map[string]string{"alice": "secret"}, func(t *testing.T, w *world) {
		w.took(t, "alice", "secret", "127.0.0.1")
		audited := 0
		calls := Calls{Authority: w.Authority, Refused: func(string, string, error) { audited++ }}
		w.turns.atOnce = 0
		for i := range 3 * freeTries {
			if verdict, err := calls.Password(t.Context(), "alice", fmt.Sprint(i), "127.0.0.2", nil); err == nil || Refused(err) || verdict != (account.Verdict{}) {
				t.Fatalf("%+v, %v", verdict, err)
			}
		}
		// Each call took maxWait, so the shortcut came back once.
		if audited != freeTries+1 {
			t.Errorf("%d were audited", audited)
		}
	})
}
