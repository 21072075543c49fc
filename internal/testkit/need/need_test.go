package need

import (
	"runtime"
	"sync"
	"testing"
)

// outcome records how a test ends.
type outcome struct {
	testing.TB
	ended string
}

func (o *outcome) Fatalf(string, ...any) { o.ended = "failed"; runtime.Goexit() }
func (o *outcome) Skipf(string, ...any)  { o.ended = "skipped"; runtime.Goexit() }

func TestSkipf_FailsWhereNoSkipIsAllowed(t *testing.T) {
	for value, want := range map[string]string{"": "skipped", "1": "failed"} {
		t.Setenv(NoSkipsVariable, value)
		o := &outcome{TB: t}
		var test sync.WaitGroup
		test.Go(func() { Skipf(o, "no iptables") })
		if test.Wait(); o.ended != want {
			t.Errorf("%s=%s: %s, want %s", NoSkipsVariable, value, o.ended, want)
		}
	}
}
