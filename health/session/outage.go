package session

import "time"

// stopwatch adds up the time in which this node serves, from the moments at which it is seen to.
type stopwatch struct{ total, last time.Duration }

// at is the stopwatch after one more such moment; they are due at each interval. A gap, as for a slow election or a
// pause, adds nothing. After one longer than outage the time starts afresh.
func (s stopwatch) at(now, interval, outage time.Duration) stopwatch {
	switch gap := now - s.last; {
	case gap > outage:
		s.total = 0
	case gap <= interval+interval/2:
		s.total += gap
	}
	return stopwatch{s.total, now}
}

// exceptions times this node's sessions without a connection, by id, so that a new leader need not start them afresh.
// Only this node knows those ages, so they do start afresh if it is lost and the leader changes too.
type exceptions map[string]stopwatch

// at returns the ages of ids for a renewal at time now, and what replaces e if that succeeds.
func (e exceptions) at(ids []string, now, outage time.Duration) (ages []time.Duration, next exceptions) {
	next = make(exceptions, len(ids))
	for _, id := range ids {
		watch := stopwatch{last: now}
		if running, found := e[id]; found {
			watch = running.at(now, renewEvery, outage)
		}
		ages, next[id] = append(ages, watch.total), watch
	}
	return ages, next
}
