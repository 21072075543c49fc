package transport

import (
	"math"
	"time"
)

const (
	// perDelay is how many connections come in during the time that a call waits. The more come in, the
	// longer that wait gets, so the pace settles at what the node can serve.
	perDelay = 2
	// longestGap keeps an overloaded node admitting 50 connections a second, while it is not measuring its load.
	longestGap = 20 * time.Millisecond

	// A storm begins when so many connections wait. A client's work comes seconds after its connection, too
	// late for the delay to protect the node, so a storm starts at firstGap. The number of cores would not say
	// how many of them the node gets.
	stormSize, firstGap = 128, 8 * time.Millisecond
	// Calls wait less than idleDelay on an idle node, and calmDelay or more on an overloaded one.
	idleDelay, calmDelay = time.Millisecond, 20 * time.Millisecond
	// For restedAfter after an overload, quick calls may only mean that the next wave of that late work is still to come.
	restedAfter = 5 * time.Second
	// stormPause ends a storm. Clients that were turned away come back sooner.
	stormPause = time.Second
)

// pace is the time between two connections. It is not safe for concurrent use.
type pace struct {
	shortest time.Duration // on a node with time to spare

	overloaded time.Time // when calls last waited for calmDelay
	crowded    time.Time // when stormSize connections last waited
	stormGap   time.Duration
	asked      time.Time
}

// gap is the time to leave before the next connection, when so many wait and a call waits for delay.
func (p *pace) gap(now time.Time, waiting int, delay time.Duration) time.Duration {
	if delay >= calmDelay {
		p.overloaded = now
	}
	switch storm := now.Sub(p.crowded) < stormPause; {
	case storm:
		gap := float64(p.stormGap) / math.Exp2(p.doublings(now, delay)*now.Sub(p.asked).Seconds())
		p.stormGap = max(min(time.Duration(gap), longestGap), p.shortest)
	case waiting < stormSize:
		p.stormGap = 0
	default:
		p.stormGap = firstGap
	}
	if p.asked = now; waiting >= stormSize {
		p.crowded = now
	}
	return max(p.shortest, p.stormGap, min(delay/perDelay, longestGap))
}

// doublings is how often in a second the pace of a storm doubles.
func (p *pace) doublings(now time.Time, delay time.Duration) float64 {
	switch {
	case delay >= min(calmDelay, max(perDelay*p.stormGap, idleDelay)):
		return -1
	case now.Sub(p.overloaded) < restedAfter:
		return 0.5
	case delay >= idleDelay:
		return 1
	}
	return 2
}

// inStorm reports whether the last gap was that of a storm.
func (p *pace) inStorm() bool { return p.stormGap > 0 }
