// Package wait polls conditions and measures stalls of the machine. It is for tests only.
package wait

import (
	"testing"
	"time"
)

const (
	// Patience bounds the wait for something that must come: far above what it takes, since
	// the machine may be busy.
	Patience = 30 * time.Second
	// step is between two looks.
	step = 5 * time.Millisecond
)

// Until looks at cond again and again until it is true, and fails the test at once when it
// stays false for Patience: `what` says what was waited for. The state, if not nil, is called
// then and its text added. It must be called from the test's goroutine.
func Until(t testing.TB, what string, cond func() bool, state ...func() string) {
	t.Helper()
	Within(t, Patience, what, cond, state...)
}

// Within is Until with another patience. It returns how long it waited.
func Within(t testing.TB, patience time.Duration, what string, cond func() bool, state ...func() string) time.Duration {
	t.Helper()
	start := time.Now()
	for !cond() {
		if time.Since(start) > patience {
			text := ""
			for _, s := range state {
				text += "\n" + s()
			}
			t.Fatalf("no %s within %s%s", what, patience, text)
		}
		time.Sleep(step)
	}
	return time.Since(start)
}

// Throughout looks at cond again and again for a while, and fails the test at once when it
// is false: for what must not happen.
func Throughout(t testing.TB, d time.Duration, what string, cond func() bool) {
	t.Helper()
	for start := time.Now(); time.Since(start) < d; time.Sleep(2 * step) {
		if !cond() {
			t.Fatalf("%s: no longer after %s", what, time.Since(start))
		}
	}
}
