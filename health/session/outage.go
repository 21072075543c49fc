package session

import "time"

// outageAfter is the longest time without service that counts as an election. By then nodes send their clients away.
const outageAfter = 8 * time.Second

// afterOutage is the age with which an overdue session goes on. Its client may have had to reconnect once more,
// and gets half the TTL for that.
func afterOutage(age, ttl time.Duration) time.Duration { return min(age, ttl/2) }

// stopwatch adds up the time in which this node serves, from the moments at which it is seen to.
type stopwatch struct{ total, last time.Duration }

// at is the stopwatch after one more such moment. A gap, as for an election or a pause, adds no more than step.
func (s stopwatch) at(now, step, ttl time.Duration) stopwatch {
	gap := now - s.last
	if gap > outageAfter {
		return stopwatch{afterOutage(s.total, ttl), now}
	}
	return stopwatch{s.total + min(gap, step), now}
}

// exceptions times this node's sessions without a connection, by id, so that a new leader need not start them afresh.
type exceptions map[string]stopwatch

// at returns the ages of ids for a renewal at time now, and what replaces e if that succeeds.
func (e exceptions) at(ids []string, now, ttl time.Duration) (ages []time.Duration, next exceptions) {
	next = make(exceptions, len(ids))
	for _, id := range ids {
		watch := stopwatch{last: now}
		if running, found := e[id]; found {
			watch = running.at(now, renewEvery+renewTimeout, ttl)
		}
		ages, next[id] = append(ages, watch.total), watch
	}
	return ages, next
}
