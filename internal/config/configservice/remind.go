package configservice

import "time"

// The Go and Python SDKs acknowledge a notification that arrives while they handle the response to a listen,
// and then forget it for five minutes. A client that took one in listens again, which replaces its watch.
// So a watch that stays is notified again, a few times.
const (
	reminderTick = time.Second
	maxReminders = 3
	// renewalTicks ends them for a key whose listener was removed, of which those SDKs tell no node. By then they have
	// compared all their keys anyway.
	renewalTicks = uint32(5 * time.Minute / reminderTick)
)

// reminders are the notified watches of this tick and of the one before. The service's lock guards them.
type reminders struct {
	fresh, aged []*watch
	tick        uint32
}

// markNotified notes that a client is being sent to read a key. Call it under the service's lock.
func (s *Service) markNotified(w *watch) {
	w.notified = true
	w.notifiedAt = s.reminders.tick
	s.startReminders(w)
}

func (s *Service) startReminders(w *watch) {
	if w.reminders == 0 {
		s.reminders.fresh = append(s.reminders.fresh, w)
	}
	w.reminders = maxReminders
}

// dueReminders returns the watches that have waited for a whole tick. They need no read index: each had one.
func (s *Service) dueReminders() (due []*watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	aged := s.reminders.aged
	s.reminders = reminders{aged: s.reminders.fresh, tick: s.reminders.tick + 1}
	for _, w := range aged {
		if !w.registered() {
			continue
		}
		due = append(due, w)
		w.listener.reminded = true
		if w.reminders--; w.reminders > 0 {
			s.reminders.fresh = append(s.reminders.fresh, w)
		}
	}
	return due
}

// renewReminders follows a listen. A client that had many keys to read, or a slow node, may have overlooked all reminders
// since its last one. Call it under the service's lock.
func (l *Listener) renewReminders() {
	if !l.reminded {
		return
	}
	l.reminded = false
	for _, w := range l.watches {
		if w.notified && l.service.reminders.tick-w.notifiedAt < renewalTicks {
			l.service.startReminders(w)
		}
	}
}
