package refusal

import (
	"runtime"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// A connection may close, or a call be refused, while its stream is being set up. The race detector watches this.
func TestLedger_MayBeReadWhileItOpens(t *testing.T) {
	var l Ledger
	python := sdk.Of("Nacos-Python-Client")
	var opening sync.WaitGroup
	defer opening.Wait()
	opening.Go(func() { l.Open(python, nil) })
	for l.SDK() == sdk.Unknown {
		runtime.Gosched()
	}
	if got := l.SDK(); got != python {
		t.Errorf("the SDK is %+v, want %+v", got, python)
	}
}
