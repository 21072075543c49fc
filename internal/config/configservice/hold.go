package configservice

import (
	"context"
	"regexp"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// holdRetry lies between two attempts to set the hold.
const holdRetry = time.Second

// Protection is what the hold covers on this node. Each includes the one before. The texts are those of the API.
type Protection string

// The protections.
const (
	Unprotected Protection = ""
	// OfListeners does not tell them that a key without history is gone.
	OfListeners Protection = "listeners"
	// OfReads calls such a key unavailable.
	OfReads Protection = "reads"
	// UntilImport refuses all else that Nacos' clients ask, too; see Options.AwaitImport.
	UntilImport Protection = "import"
)

var errHeld = notNow("empty-cluster protection is on, so a configuration without history may be only missing: " +
	"restore a backup, import or publish it, or see `rollcall configs hold`")

// mayBeginHold reports whether a sign of lost data would set the hold.
func mayBeginHold(v *config.View) bool { return v.Hold == config.HoldUnset && v.Unused }

// beginsHeld reports whether this node's options call for the hold.
func (s *Service) beginsHeld(v *config.View) bool {
	if v == nil || !mayBeginHold(v) {
		return false
	}
	return s.awaitImport || s.beginHeld.Load() && v.Level >= command.LevelHeldReads
}

// protection counts a hold that this node has yet to get committed. v may be nil. It needs the service's lock.
func (s *Service) protection(v *config.View) Protection {
	if v == nil {
		return Unprotected
	}
	if s.awaits(v) {
		return UntilImport
	}
	hold := v.Hold
	if s.wantsHold || s.beginsHeld(v) {
		hold = hold.After(config.HoldChange{}, v.Level)
	}
	switch hold {
	case config.HoldSet:
		return OfListeners
	case config.HoldReads:
		return OfReads
	}
	return Unprotected
}

// Protection is that of this node's applied state.
func (s *Service) Protection() Protection {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.protection(s.replica.Configs())
}

// due reports whether a client must be told of a key, given a confirmed state. It needs the service's lock.
func (s *Service) due(w *watch, v *config.View) bool {
	if !w.orphan(v) {
		return w.differs(v)
	}
	s.weigh(w.Watch, v)
	return s.protection(v) == Unprotected
}

// holdsReads also counts a sign that has not been weighed yet, since "unavailable" is never wrong.
func (s *Service) holdsReads(v *config.View) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sign != nil && v.Level >= command.LevelHeldReads && s.sign.callsForHold(v) {
		return true
	}
	p := s.protection(v)
	return p == OfReads || p == UntilImport
}

// javaInterface is the dataId of Dubbo's mappings. People may use the same group.
var javaInterface = regexp.MustCompile(`^([\w$]+\.)+[A-Z][\w$]*$`)

// mayCallAbsent is nil if Nacos' clients may hear that a key without history is absent. The error is Unavailable.
func (s *Service) mayCallAbsent(k config.Key, v *config.View) error {
	switch {
	case s.awaits(v):
		return errAwaitsImport
	case !s.holdsReads(v):
		return nil
	case k.IsMapping() && javaInterface.MatchString(k.DataID):
		// A provider that finds itself in its copy does not publish the mapping, and new consumers would not find it.
		return nil
	}
	return errHeld
}

// holdChanged wakes tendHold. It does not block.
func (s *Service) holdChanged() {
	select {
	case s.holdDue <- struct{}{}:
	default:
	}
}

// tendHold sets the hold when a listener or the options call for it, and logs when it begins and ends, until ctx ends.
func (s *Service) tendHold(ctx context.Context) {
	logged := Unprotected
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.holdDue:
		}
		if s.replica.Configs() == nil {
			continue // the first state arrives as a reset
		}
		err := s.setHold(ctx)
		if now := s.Protection(); now != logged {
			s.logProtection(now)
			logged = now
		}
		if err != nil {
			s.log.Debug("empty-cluster protection could not be turned on yet", "err", err)
			clock.Sleep(ctx, holdRetry)
			s.holdChanged()
		}
	}
}

func (s *Service) logProtection(p Protection) {
	switch p {
	case Unprotected:
		s.log.Info("empty-cluster protection is off")
	case UntilImport:
		s.log.Warn("clients use their local copies", "reason", errAwaitsImport)
	default:
		s.log.Warn("empty-cluster protection is on, since clients may have configurations that this cluster has never had. " +
			"Restore a backup or import them. In a new installation, run `rollcall configs hold --release`")
	}
}

// setHold makes one attempt. The command may be repeated, so an unknown outcome is a failure like others.
func (s *Service) setHold(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	if pending := s.pendingSign(); pending != nil {
		defer func() { s.settle(pending, err) }()
		if err := s.confirmSign(ctx, pending); err != nil {
			return err
		}
	}
	s.mu.Lock()
	wanted := s.wantsHold
	s.mu.Unlock()
	if !wanted || s.replica.Configs().Hold != config.HoldUnset {
		return s.holdAtStart(ctx)
	}
	_, err = s.replica.Propose(ctx, config.HoldChange{})
	return err
}

// holdAtStart sets the hold that the options call for. It must come before the first write, which ends the chance.
func (s *Service) holdAtStart(ctx context.Context) error {
	if !s.beginsHeld(s.replica.Configs()) {
		return nil
	}
	view, err := s.confirmed(ctx) // to a node that replays the log, every cluster looks unused at first
	if err != nil || !s.beginsHeld(view) {
		return err
	}
	if !s.awaitImport && !s.isNew() {
		s.beginHeld.Store(false)
		return nil
	}
	if _, err := s.replica.Propose(ctx, config.HoldChange{}); err != nil {
		return notNow("empty-cluster protection could not be turned on: " + err.Error())
	}
	return nil
}
