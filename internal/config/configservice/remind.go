package configservice

import "time"

// The Go and Python SDKs acknowledge a notification that arrives while they handle the response to a listen,
// and then forget it for five minutes. A client that took one in listens again, which replaces its watch.
// So a watch that stays is notified again, a few times.
const (
	reminderTick = time.Second
	maxReminders = 3
	// maxRenewals ends them for a key whose listener was removed, of which those SDKs tell no node.
	maxRenewals = 3
)

// reminders are the notified watches of this tick and of the one before. The service's lock guards them.
type reminders struct{ fresh, aged []*watch }

// markNotified notes that a client is being sent to read a key. Call it under the service's lock.
func (s *Service) markNotified(w *watch) {
	if w.reminders == 0 {
		s.reminders.fresh = append(s.reminders.fresh, w)
	}
	w.notified, w.reminders = true, maxReminders
}

// dueReminders returns the watches that have waited for a whole tick. They need no read index: each had one.
func (s *Service) dueReminders() (due []*watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	aged := s.reminders.aged
	s.reminders = reminders{aged: s.reminders.fresh}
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
		if w.notified && w.renewals < maxRenewals {
			w.renewals++
			l.service.markNotified(w)
		}
	}
}
