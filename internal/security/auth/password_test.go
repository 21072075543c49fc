package auth

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// hashTime is what a check of a password takes in the tests whose time is a bubble's.
const hashTime = 60 * time.Millisecond

// inSlowWorld runs a test in a bubble, with passwords whose check takes hashTime: the hash
// of a user is the password.
func inSlowWorld(t *testing.T, passwords map[string]string, test func(t *testing.T, w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{accounts: &account.Accounts{Key: NewKey()}}
		w.Authority = New(Options{Accounts: func() *account.Accounts { return w.accounts }, Cost: bcrypt.MinCost})
		w.matches = func(hash, password string) bool {
			time.Sleep(hashTime)
			return strings.TrimRight(hash[7:], "-") == password
		}
		for user, password := range passwords {
			next, err := w.accounts.AddUser(account.User{Name: user, Hash: slowHash(password)})
			if err != nil {
				t.Fatal(err)
			}
			w.accounts = next
		}
		test(t, w)
	})
}

func slowHash(password string) string {
	return "$2a$04$" + password + strings.Repeat("-", 53-len(password))
}

// took is how long a login takes, which must succeed.
func (w *world) took(t *testing.T, user, password, address string) time.Duration {
	t.Helper()
	start := time.Now()
	if err := w.login(user, password, address); err != nil {
		t.Errorf("login of %s from %s: %v", user, address, err)
	}
	return time.Since(start)
}

// TestWrongPasswordsFromOneAddress_RightOnesPass: fifty wrong passwords for made-up users
// locked every user out who came from the same address, as all do behind a proxy, for up
// to five minutes, a password that was proven before included.
func TestWrongPasswordsFromOneAddress_RightOnesPass(t *testing.T) {
	t.Parallel()
	inSlowWorld(t, map[string]string{"alice": "secret", "bob": "b"}, func(t *testing.T, w *world) {
		w.took(t, "alice", "secret", "192.0.2.1")
		for i := range 50 {
			if err := w.login(fmt.Sprint("user", i), "guess", "192.0.2.1"); !errors.Is(err, ErrUnknownUser) {
				t.Fatalf("guess %d: %v", i, err)
			}
		}
		if took := w.took(t, "alice", "secret", "192.0.2.1"); took > 0 {
			t.Errorf("a proven password took %s", took)
		}
		if took := w.took(t, "bob", "b", "192.0.2.1"); took > longestShared+hashTime {
			t.Errorf("a right password took %s", took)
		}
		for range 50 {
			_ = w.login("bob", "guess", "192.0.2.1")
			_ = w.login("alice", "guess", "192.0.2.1")
		}
		if took := w.took(t, "alice", "secret", "192.0.2.1"); took > 0 {
			t.Errorf("a proven password of a user who is guessed took %s", took)
		}
	})
}

// Passwords could be guessed without a limit (alibaba/nacos #1918). Wrong ones are slow, for
// who tries one after another and for who tries many at once, and the right one passes.
func TestPassword_GuessesAreSlow(t *testing.T) {
	t.Parallel()
	for name, tries := range map[string]int{"one after another": 1, "at once": 200} {
		inSlowWorld(t, map[string]string{"alice": "secret"}, func(t *testing.T, w *world) {
			const minute = time.Minute
			var looked atomic.Int64
			match := w.matches
			w.matches = func(hash, password string) bool {
				if password == "guess" {
					looked.Add(1)
				}
				return match(hash, password)
			}
			ctx, cancel := context.WithTimeout(context.Background(), minute)
			defer cancel()
			var crowd sync.WaitGroup
			for range tries {
				crowd.Go(func() {
					for ctx.Err() == nil {
						if _, err := w.Password(ctx, "alice", "guess", "192.0.2.1"); err == nil {
							t.Error("a guess was right")
						}
					}
				})
			}
			crowd.Wait()
			if n, most := int(looked.Load()), freeTries+int(minute/longestWait)+4; n > most || n < freeTries {
				t.Errorf("%s: %d guesses in a minute, want %d at most", name, n, most)
			}
			if took := w.took(t, "alice", "secret", "192.0.2.1"); took > longestWait+hashTime {
				t.Errorf("%s: then the right one took %s", name, took)
			}
			if took := w.took(t, "alice", "secret", "192.0.2.2"); took > 0 {
				t.Errorf("%s: from another address, proven, it took %s", name, took)
			}
		})
	}
}

// A host has all addresses of its IPv6 network: taking another for each guess must not help.
func TestPassword_GuessesFromAnIPv6NetworkAreSlow(t *testing.T) {
	t.Parallel()
	inSlowWorld(t, map[string]string{"alice": "secret"}, func(t *testing.T, w *world) {
		var slowed *SlowedError
		for i := range freeTries + 1 {
			err := w.login("alice", "guess", fmt.Sprintf("2001:db8:1:2::%x", i))
			if !errors.Is(err, ErrUnknownUser) || errors.As(err, &slowed) != (i >= freeTries-1) {
				t.Fatalf("try %d: %v", i, err)
			}
		}
		if err := w.login("alice", "guess", "2001:db8:1:3::1"); err != ErrUnknownUser {
			t.Errorf("from another network: %v", err)
		}
		if err := w.login("alice", "guess", "2001:db8:1:2:ffff::1"); !errors.As(err, &slowed) || slowed.Wait != 4*firstWait || slowed.Place != "2001:db8:1:2::/64" {
			t.Errorf("from a neighbour: %v, %+v", err, slowed)
		}
	})
}

// crowd is many who try wrong logins, each of whom tries again as soon as it is answered.
type crowd struct {
	name string
	who  func(thread, try int) (user, address string)
}

func someone(text string, i, j int) string { return fmt.Sprintf("%s-%d-%d", text, i, j) }

func somewhere(i, j int) string { return fmt.Sprintf("10.%d.%d.%d", i, j/250, j%250+1) }

// TestFloodOfWrongLogins_RightFirstLoginsPass: while 80 threads tried wrong passwords from
// many addresses, 12 of 13 right first logins were answered 503. They pass within a second,
// although all processors hash, whatever the crowd guesses and from where.
func TestFloodOfWrongLogins_RightFirstLoginsPass(t *testing.T) {
	t.Parallel()
	for _, tc := range []crowd{
		{"one user and address a thread", func(i, _ int) (string, string) { return someone("u", i, 0), somewhere(i, 0) }},
		{"made-up users, one address a thread", func(i, j int) (string, string) { return someone("u", i, j), somewhere(i, 0) }},
		{"one user, one address a thread", func(i, _ int) (string, string) { return "nobody", somewhere(i, 0) }},
		{"made-up users, another address each time", func(i, j int) (string, string) { return someone("u", i, j), somewhere(i, j) }},
		{"made-up users, all from one address", func(i, j int) (string, string) { return someone("u", i, j), "10.0.0.1" }},
		{"the user who logs in, one address a thread", func(i, j int) (string, string) { return fmt.Sprint("first", j%13), somewhere(i, 0) }},
		{"the user who logs in, another address each time", func(i, j int) (string, string) { return fmt.Sprint("first", j%13), somewhere(i, j) }},
		{"at the address of who logs in", func(i, j int) (string, string) { return someone("u", i, 0), fmt.Sprint("192.0.2.", j%13) }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			inSlowWorld(t, firsts(13), func(t *testing.T, w *world) { rightDuring(t, w, tc) })
		})
	}
}

func firsts(n int) map[string]string {
	passwords := make(map[string]string)
	for i := range n {
		passwords[fmt.Sprint("first", i)] = "right"
	}
	return passwords
}

func rightDuring(t *testing.T, w *world, c crowd) {
	ctx, cancel := context.WithCancel(context.Background())
	var threads sync.WaitGroup
	for i := range 80 {
		threads.Go(func() {
			for j := 0; ctx.Err() == nil; j++ {
				user, address := c.who(i, j)
				if _, err := w.Password(ctx, user, "guess", address); err == nil {
					t.Error("a guess was right")
				}
			}
		})
	}
	var longest time.Duration
	for i := range 13 {
		time.Sleep(time.Duration(i*i)*17*time.Millisecond + 50*time.Millisecond)
		longest = max(longest, w.took(t, fmt.Sprint("first", i), "right", fmt.Sprint("192.0.2.", i)))
	}
	cancel()
	threads.Wait()
	t.Logf("the slowest took %s", longest)
	if longest > time.Second {
		t.Errorf("a right first login took %s", longest)
	}
	w.turns.mu.Lock()
	defer w.turns.mu.Unlock()
	if n := len(w.turns.waiting) + len(w.turns.lines) + w.turns.hashing + w.turns.flood.held; n != 0 {
		t.Errorf("%d waiters, lines and turns are left", n)
	}
}

// Many first logins at once all pass: with one account for all one check is enough, with
// an account each they have their turns.
func TestPassword_ManyFirstLogins(t *testing.T) {
	t.Parallel()
	for name, user := range map[string]func(i int) string{
		"one account": func(int) string { return "first0" }, "an account each": func(i int) string { return fmt.Sprint("first", i) },
	} {
		inSlowWorld(t, firsts(100), func(t *testing.T, w *world) {
			start := time.Now()
			for i := range 100 {
				go func() {
					if err := w.login(user(i), "right", "192.0.2.1"); err != nil {
						t.Errorf("%s: %v", name, err)
					}
				}()
			}
			time.Sleep(100*hashTime/hashesAtOnce + 1)
			synctest.Wait()
			w.turns.mu.Lock()
			defer w.turns.mu.Unlock()
			if n := len(w.turns.waiting); n > 0 {
				t.Errorf("%s: %d wait after %s", name, n, time.Since(start))
			}
		})
	}
}

// TestPasswordThatBcryptCuts_IsRefused: bcrypt looks at no byte after the 72nd and takes
// `a` and `a`, zero, `a` for one, so that other texts than the password passed.
func TestPasswordThatBcryptCuts_IsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	long := strings.Repeat("x", MaxPassword)
	w.set(t, "long", long)
	w.set(t, "short", "a")
	for range 2 { // the second time from memory
		for _, tc := range []struct {
			user, password string
			right          bool
		}{{"long", long, true}, {"long", long + "y", false}, {"long", long[1:], false}, {"long", long + "\x00", false},
			{"short", "a", true}, {"short", "a\x00a", false}, {"short", "a\x00", false}, {"short", "\x00a", false}, {"short", "", false}} {
			if err := w.login(tc.user, tc.password, "a"); tc.right && err != nil || !tc.right && err != ErrUnknownUser {
				t.Errorf("%s with %d bytes %.4q: %v", tc.user, len(tc.password), tc.password, err)
			}
		}
	}
	for _, bad := range []string{"", long + "x", "a\x00a", "\x00"} {
		_, err := w.Hash(context.Background(), bad)
		var invalid *registry.Error
		if !errors.As(err, &invalid) || invalid.Code != registry.CodeInvalid || invalid.Field != "password" || invalid.Value != "" {
			t.Errorf("a password of %d bytes: %v", len(bad), err)
		}
		if err := CheckPassword("newPassword", bad); err == nil || !strings.HasPrefix(err.Error(), "newPassword ") || strings.Contains(err.Error(), "xxx") {
			t.Errorf("a new password of %d bytes: %v", len(bad), err)
		}
	}
}

// A user that is not there, or never can be, takes as long as one that is, so that nobody
// finds out by the clock: the check is the same, in the same turns.
func TestPassword_UnknownUsersTakeAsLong(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	var costs []int
	w.matches = func(hash, password string) bool {
		cost, err := bcrypt.Cost([]byte(hash))
		if err != nil {
			t.Errorf("compared with %q: %v", hash, err)
		}
		costs = append(costs, cost)
		return matches(hash, password)
	}
	for _, user := range []string{"alice", "bob"} {
		if err := w.login(user, "guess", "a"); err != ErrUnknownUser {
			t.Errorf("%s: %v", user, err)
		}
	}
	if len(costs) != 2 || costs[0] != costs[1] {
		t.Errorf("costs %v", costs)
	}
	if err := bcrypt.CompareHashAndPassword([]byte(nobody(bcrypt.MinCost)), []byte("x")); err != bcrypt.ErrMismatchedHashAndPassword {
		t.Errorf("the hash of nobody: %v", err)
	}
}

// All accounts that there can be are remembered, and those that are no more make room.
func TestProven_Bounded(t *testing.T) {
	t.Parallel()
	var p proven
	p.init()
	for i := range maxProven + 100 {
		p.add(account.User{Name: fmt.Sprint(i), Hash: "h"}, "x")
	}
	if len(p.last) > maxProven {
		t.Errorf("%d are remembered", len(p.last))
	}
	last := account.User{Name: fmt.Sprint(maxProven + 99), Hash: "h"}
	if !p.has(last, "x") || p.has(last, "y") || p.has(account.User{Name: last.Name, Hash: "other"}, "x") || p.has(account.User{}, "x") {
		t.Error("what was added last is not known, or more")
	}
}
