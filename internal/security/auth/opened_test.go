package auth

import (
	"testing"
	"time"
)

func TestVerify_ARememberedTokenEndsLikeAnyOther(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(*world)
		want   error
	}{
		"nothing":      {func(*world) {}, nil},
		"new password": {func(w *world) { w.set(t, "alice", "changed") }, ErrTokenInvalid},
		"new key":      {func(w *world) { w.accounts.Key = NewKey() }, ErrTokenInvalid},
		"user deleted": {func(w *world) { w.accounts.Users = nil }, ErrTokenInvalid},
		"expiry": {func(w *world) {
			later := w.Authority.now().Add(DefaultTokenTTL)
			w.Authority.wall = func() time.Time { return later }
		}, ErrTokenExpired},
	} {
		w := newWorld(t)
		alice, _ := w.accounts.User("alice")
		token := w.Token(alice)
		if _, err := w.Verify(token); err != nil {
			t.Fatal(err)
		}
		c.change(w)
		if _, err := w.Verify(token); err != c.want {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

func TestVerify_ARememberedTokenAllocatesNothing(t *testing.T) {
	w := newWorld(t)
	alice, _ := w.accounts.User("alice")
	token := w.Token(alice)
	if n := testing.AllocsPerRun(10, func() { w.Verify(token) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
