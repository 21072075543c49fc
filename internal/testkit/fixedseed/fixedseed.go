// Package fixedseed gives property tests the seed 1, so that `go test` has the same result every time. A package
// whose tests use rapid imports it for this side effect. RAPID_SEED and -rapid.seed choose another seed, and
// ROLLCALL_E2E=long draws a new one for each test.
package fixedseed

import (
	"flag"
	"os"

	_ "pgregory.net/rapid" // defines the flag

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

// The command line is parsed later, so it overrides this value.
func init() {
	if os.Getenv("RAPID_SEED") != "" || longform.Asked() {
		return
	}
	if err := flag.Set("rapid.seed", "1"); err != nil {
		panic(err)
	}
}
