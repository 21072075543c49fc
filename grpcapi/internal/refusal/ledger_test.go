package refusal

import (
	"runtime"
	"sync"
	"testing"
)

// A connection may close, or a call be refused, while its stream is being set up. The race detector watches this.
func TestLedger_MayBeReadWhileItOpens(t *testing.T) {
	var l Ledger
	var opening sync.WaitGroup
	defer opening.Wait()
	opening.Go(func() { l.Open(Python, nil) })
	for l.SDK() == Unknown {
		runtime.Gosched()
	}
	if got := l.SDK(); got != Python {
		t.Errorf("the SDK is %d, want %d", got, Python)
	}
}
