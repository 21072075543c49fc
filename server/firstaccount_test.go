package server

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// TestFirstAccount_IsMadeInAFloodOfLogins: a node that found no turn to hash the first
// password gave up for good, so that who flooded a new cluster with logins left it without
// an administrator.
func TestFirstAccount_IsMadeInAFloodOfLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tries := 0
		busy := func(_ context.Context, password string) (string, error) {
			if tries++; tries < 4 {
				return "", registry.ErrOverloaded
			}
			return "hash of " + password, nil
		}
		if got, err := hashed(t.Context(), busy, "x"); got != "hash of x" || err != nil {
			t.Errorf("%q, %v", got, err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		tries = 0
		if _, err := hashed(ctx, busy, "x"); !errors.Is(err, context.Canceled) {
			t.Errorf("of a node that stops: %v", err)
		}
	})
}
