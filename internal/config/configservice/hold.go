package configservice

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// holdRetry lies between two attempts to set the hold.
	holdRetry = time.Second
	// maxCopies bounds the keys that one node names as held back.
	maxCopies = 1000
	// md5OfNothing is what a client may report for an empty content.
	md5OfNothing = "d41d8cd98f00b204e9800998ecf8427e"
)

// orphan reports whether the client holds a content of a key that the cluster knows nothing about.
func (w *watch) orphan(v *config.View) bool {
	return w.MD5 != "" && w.MD5 != md5OfNothing && v.Get(w.Key()) == nil
}

// due reports whether a client must be told of a key, given a confirmed state. It needs the service's lock.
//
// An orphan in a cluster that has never held a configuration got its content elsewhere, and may have the
// last copy. This node then acts as under the hold at once, and has it set for the others.
func (s *Service) due(w *watch, v *config.View) bool {
	if !w.orphan(v) {
		return w.differs(v)
	}
	if v.Hold == config.HoldUnset && v.Unused && !s.wantsHold {
		s.wantsHold = true
		s.holdChanged()
	}
	return !s.holds(v)
}

// holds needs the service's lock.
func (s *Service) holds(v *config.View) bool {
	return v.Hold == config.HoldSet || v.Hold == config.HoldUnset && s.wantsHold || s.awaits(v)
}

// holdChanged wakes tendHold. It does not block.
func (s *Service) holdChanged() {
	select {
	case s.holdDue <- struct{}{}:
	default:
	}
}

// tendHold sets the hold when a listener calls for it, and logs when it begins and ends, until ctx ends.
func (s *Service) tendHold(ctx context.Context) {
	for logged := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.holdDue:
		}
		view := s.replica.Configs()
		if view == nil {
			continue
		}
		s.mu.Lock()
		holds := s.holds(view)
		s.mu.Unlock()
		if s.awaits(view) && !logged {
			s.log.Warn("clients use their local copies", "reason", errAwaitsImport)
		} else if holds && !logged {
			s.log.Warn("listeners have cached configurations that this cluster has never had, so it may have lost its data: " +
				"they are not told that these are gone. Restore a backup, or see `rollcall configs hold`")
		} else if logged && !holds {
			s.log.Info("empty-cluster protection is off")
		}
		if logged = holds; holds && view.Hold == config.HoldUnset {
			s.setHold(ctx)
		}
	}
}

// setHold makes one attempt. The command may be repeated, so an unknown outcome is a failure like others.
func (s *Service) setHold(ctx context.Context) {
	attempt, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	s.mu.Lock()
	wanted := s.wantsHold
	s.mu.Unlock()
	var err error
	if wanted {
		_, err = s.replica.Propose(attempt, config.HoldChange{})
	} else {
		err = s.holdForImport(attempt)
	}
	if err != nil {
		s.log.Debug("empty-cluster protection could not be turned on yet", "err", err)
		clock.Sleep(ctx, holdRetry)
		s.holdChanged()
	}
}

// Holds reports whether this node leaves listeners their copies of configurations that it lacks.
func (s *Service) Holds() bool {
	view := s.replica.Configs()
	s.mu.Lock()
	defer s.mu.Unlock()
	return view != nil && s.holds(view)
}

// copies lists one listener for each key that is held back. It needs the service's lock.
func (s *Service) copies() (found []Listening) {
	view := s.replica.Configs()
	if view == nil || !s.holds(view) {
		return nil
	}
	for _, watches := range s.watchers {
		for w := range watches {
			if w.orphan(view) {
				found = append(found, listening(w.listener.client, w.Watch, nil))
				break
			}
		}
		if len(found) == maxCopies {
			break
		}
	}
	return found
}
