package configservice

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// A node with Options.AwaitImport has taken the place of a Nacos whose configurations are still in its
// database. It sets the hold without waiting for a listener, and makes it stricter: Nacos' protocols serve what
// has been imported, and are unavailable for all else. A read would delete a snapshot, and a publish
// would take the key from the content that is yet to come.

// The first three words tell the Go client that a write had no effect.
var errAwaitsImport = notNow("the configuration service waits, because Nacos' database has not been imported yet: " +
	"run `rollcall configs import FILE` or `rollcall import --configs`, or do without them by `rollcall configs hold --release`")

// awaits is false in a cluster that had configurations before this node joined it. v may be nil.
func (s *Service) awaits(v *config.View) bool {
	return s.awaitImport && v != nil && (v.Hold == config.HoldSet || v.Hold == config.HoldUnset && v.Unused)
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

// holdForImport sets the hold if the wait rests only on the cluster being unused, which the first write ends.
func (s *Service) holdForImport(ctx context.Context) error {
	due := func(v *config.View) bool { return s.awaits(v) && v.Hold == config.HoldUnset }
	if !due(s.replica.Configs()) {
		return nil
	}
	view, err := s.confirmed(ctx) // to a node that replays the log, every cluster looks unused at first
	if err != nil || !due(view) {
		return err
	}
	if _, err := s.replica.Propose(ctx, config.HoldChange{}); err != nil {
		return notNow("empty-cluster protection could not be turned on: " + err.Error())
	}
	return nil
}

// refusalMemory covers two repetitions of a refused listen, which Java's SDK sends at least every 5 s.
const refusalMemory = 12 * time.Second

// noteLockedOut notes a listener without permission, or with bad credentials such as a token of Nacos. The hold cannot
// list its copies.
func (s *Service) noteLockedOut(address string) {
	if !s.AwaitsImport() {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusedAt, s.refusedFrom = time.Now(), address
}

// LockedOutListener is the address of a listener that was refused in the last seconds of the wait, or empty.
func (s *Service) LockedOutListener() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.refusedAt) > refusalMemory {
		return ""
	}
	return s.refusedFrom
}
