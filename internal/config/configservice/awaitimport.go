package configservice

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/config"
)

// A node with Options.AwaitImport has taken the place of a Nacos whose configurations are still in its
// database. It sets the hold without waiting for a listener, and makes it stricter: Nacos' protocols serve what
// has been imported, and are unavailable for all else. A publish would take the key from the content that
// is yet to come.

// The first three words tell the Go client that a write had no effect.
var errAwaitsImport = notNow("the configuration service waits, because Nacos' database has not been imported yet: " +
	"run `rollcall configs import FILE` or `rollcall import --configs`, or do without them by `rollcall configs hold --release`")

// awaits is false in a cluster that had configurations before this node joined it. v may be nil.
func (s *Service) awaits(v *config.View) bool {
	return s.awaitImport && v != nil && (v.Hold.On() || mayBeginHold(v))
}

// AwaitsImport reports whether this node keeps Nacos' clients waiting for an import.
func (s *Service) AwaitsImport() bool { return s.awaits(s.replica.Configs()) }

// admit refuses a caller that has to wait for the import. The error is Unavailable.
func (a Access) admit(ctx context.Context) error {
	s := a.gate.service
	if a.who.Native || !s.AwaitsImport() {
		return nil
	}
	view, err := s.confirmed(ctx) // another node may just have ended the wait
	if err == nil && s.awaits(view) {
		return errAwaitsImport
	}
	return err
}
