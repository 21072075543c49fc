package wait

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// refusing is a test that only notes how it would have failed.
type refusing struct {
	testing.TB
	said string
}

func (r *refusing) Helper() {}

func (r *refusing) Fatalf(format string, args ...any) {
	r.said = fmt.Sprintf(format, args...)
	panic(r) // as FailNow ends the goroutine
}

func TestUntil_EndsWithTheCondition(t *testing.T) {
	var looks atomic.Int64
	Until(t, "third look", func() bool { return looks.Add(1) == 3 })
	if n := looks.Load(); n != 3 {
		t.Errorf("%d looks", n)
	}
}

func TestWithin_SaysWhatDidNotComeAndTheState(t *testing.T) {
	said := failing(t, func(r testing.TB) {
		Within(r, time.Millisecond, "miracle", func() bool { return false }, func() string { return "all is as it was" })
	})
	if said != "no miracle within 1ms\nall is as it was" {
		t.Errorf("said %q", said)
	}
}

func TestThroughout_EndsWithTheFirstLookThatIsFalse(t *testing.T) {
	looks := 0
	said := failing(t, func(r testing.TB) {
		Throughout(r, time.Minute, "peace", func() bool { looks++; return looks < 3 })
	})
	if looks != 3 || !strings.HasPrefix(said, "peace: no longer after ") {
		t.Errorf("said %q after %d looks", said, looks)
	}
	Throughout(t, 20*time.Millisecond, "peace", func() bool { return true })
}

// failing is what a test says that f fails.
func failing(t *testing.T, f func(r testing.TB)) string {
	t.Helper()
	r := &refusing{TB: t}
	func() {
		defer func() { _ = recover() }()
		f(r)
	}()
	return r.said
}
