package auth

import (
	"fmt"
	"testing"
	"time"
)

func TestPlace(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"192.0.2.1": "192.0.2.1", "::ffff:192.0.2.1": "192.0.2.1", "2001:db8::1": "2001:db8::/64", "2001:db8:0:0:9::1": "2001:db8::/64",
		"fe80::1%eth0": "fe80::/64", "pipe": "pipe", "": "",
	} {
		if got := place(address); got != want {
			t.Errorf("%q: %q, want %q", address, got, want)
		}
	}
}

func newFailures() *failures {
	f := new(failures)
	f.init()
	return f
}

// The wait grows with the wrong tries of a user at an address, of an address and of a user,
// each up to its bound, and falls off by itself.
func TestFailures_Wait(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	for name, tc := range map[string]struct {
		who     func(i int) caller
		free    int
		longest time.Duration
	}{
		"one user at one address": {func(int) caller { return caller{"alice", "a"} }, freeTries, longestWait},
		"one address":             {func(i int) caller { return caller{fmt.Sprint(i), "a"} }, freePerAddress, longestShared},
		"one user":                {func(i int) caller { return caller{"alice", fmt.Sprint(i)} }, freePerAccount, longestShared},
	} {
		f := newFailures()
		for i := range tc.free - 1 {
			if wait := f.add(tc.who(i), now); wait != 0 {
				t.Fatalf("%s: the wait after %d is %s", name, i+1, wait)
			}
		}
		last := time.Duration(-1)
		for i := range 15_000 {
			wait := f.add(tc.who(tc.free+i), now)
			if wait < last || wait > tc.longest {
				t.Fatalf("%s: the wait after %d is %s, before it was %s", name, tc.free+i, wait, last)
			}
			last = wait
		}
		if last != tc.longest {
			t.Errorf("%s: at last the wait is %s", name, last)
		}
		if wait, count := f.of(tc.who(0), now.Add(2*forgetAfter)); wait > 0 || count != 0 {
			t.Errorf("%s: long after %s, %d", name, wait, count)
		}
	}
}

// A success clears what a user did wrong at that address and no more.
func TestFailures_Forget(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	f := newFailures()
	alice := caller{"alice", "a"}
	for range freeTries {
		f.add(alice, now)
	}
	f.forget(alice)
	if wait, count := f.of(alice, now); wait > 0 || count != 2*freeTries {
		t.Errorf("after a success: %s, %d", wait, count)
	}
}

// Made-up users and addresses take a bounded memory, and drop one another before they drop
// a guesser that is known.
func TestFailures_Bounded(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_800_000_000, 0)
	f := newFailures()
	guesser := caller{"alice", "a"}
	for range freePerAddress {
		f.add(guesser, now)
	}
	for i := range maxTracked + 5_000 {
		f.add(caller{fmt.Sprint("u", i), fmt.Sprint(i)}, now)
	}
	for name, kept := range map[string]int{"pairs": len(f.pairs.known), "addresses": len(f.addresses.known), "accounts": len(f.accounts.known)} {
		if kept > maxTracked {
			t.Errorf("%d %s are remembered", kept, name)
		}
	}
	if _, count := f.of(guesser, now); count != 3*freePerAddress {
		t.Errorf("of the guesser %d are remembered", count)
	}
	now = now.Add(2 * forgetAfter)
	for i := range maxTracked {
		f.add(caller{fmt.Sprint("v", i), fmt.Sprint("v", i)}, now)
	}
	if n := len(f.pairs.known); n > maxTracked {
		t.Errorf("%d pairs are remembered long after", n)
	}
}
