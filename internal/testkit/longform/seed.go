package longform

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
)

// Seed returns the seed for a test's own random choices, and logs it. It is 1, so that a failure is due to the
// commit, and a new one if the full sizes are asked for. RAPID_SEED overrides both, as it does for rapid.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed := Either(1, rand.Uint64())
	if text := os.Getenv("RAPID_SEED"); text != "" {
		chosen, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("RAPID_SEED: %v", err)
		}
		seed = chosen
	}
	t.Logf("RAPID_SEED=%d repeats the random choices", seed)
	return seed
}
