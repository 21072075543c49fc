package rotation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
)

// history is what one cluster has done with keys.
type history struct {
	*account.Accounts
	// had are the keys that it has signed with. replaced are those of them that a rotation has followed, and ended those
	// that a rotation without a grace has followed.
	had, replaced, ended []string
}

func (h *history) rotate(t *testing.T, next string, now, grace int64) {
	t.Helper()
	rotated, err := Change{Of: keyring.PrintOf(h.Key), Next: next, GraceMs: grace, At: now}.Apply(h.Accounts)
	if err != nil {
		t.Fatal(err)
	}
	h.Accounts = rotated
	h.replaced = slices.Clone(h.had)
	if grace == 0 {
		h.ended = h.replaced
	}
}

func TestRestored_NeverBringsBackAReplacedKey(t *testing.T) {
	for seed := range uint64(3000) {
		random := rand.New(rand.NewPCG(seed, 0))
		keyNumber := func(n int) string { return fmt.Sprintf("%032d", n) }
		var clusters []*history
		var backups []*account.Accounts
		for i := range 3 {
			first := &account.Accounts{Key: keyNumber(i)}
			clusters = append(clusters, &history{Accounts: first, had: []string{first.Key}})
			backups = append(backups, first)
		}
		for now := range int64(30) {
			h := clusters[random.IntN(len(clusters))]
			if random.IntN(3) == 0 {
				h.rotate(t, keyNumber(10+int(now)), now, []int64{0, 8}[random.IntN(2)])
			} else {
				h.Accounts = Restored(backups[random.IntN(len(backups))], h.Accounts)
			}
			h.had = append(h.had, h.Key)
			backups = append(backups, h.Accounts)
			if slices.Contains(h.replaced, h.Key) {
				t.Fatalf("seed %d, step %d: the replaced key %s signs again", seed, now, h.Key)
			}
			for key := range h.Keys.AcceptedAt(now) {
				if slices.Contains(h.ended, key) {
					t.Fatalf("seed %d, step %d: the ended key %s is accepted again", seed, now, key)
				}
			}
			if err := Validate(&h.Keys, &account.Accounts{Key: h.Key}); err != nil && !h.Keys.IsZero() {
				t.Fatalf("seed %d, step %d: %v", seed, now, err)
			}
		}
	}
}
