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

	// A storm begins when so many connections wait. A client's work comes seconds after its connection,
	// too late for the delay to protect the node, so a storm starts at firstGap for each core. Its pace doubles with each
	// second in which calls wait less than calmDelay, and halves with each other.
	stormSize           = 128
	firstGap, calmDelay = 16 * time.Millisecond, 20 * time.Millisecond
	// stormPause ends a storm. Clients that were turned away come back sooner.
	stormPause = time.Second
)

// pace is the time between two connections. It is not safe for concurrent use.
type pace struct {
	shortest time.Duration // on a node with time to spare
	cores    int

	crowded  time.Time // when stormSize connections last waited
	stormGap time.Duration
	asked    time.Time
}

// gap is the time to leave before the next connection, when so many wait and a call waits for delay.
func (p *pace) gap(now time.Time, waiting int, delay time.Duration) time.Duration {
	storm := now.Sub(p.crowded) < stormPause
	switch growth := math.Exp2(now.Sub(p.asked).Seconds()); {
	case !storm && waiting < stormSize:
		p.stormGap = 0
	case !storm:
		p.stormGap = firstGap / time.Duration(p.cores)
	case delay < calmDelay:
		p.stormGap = max(time.Duration(float64(p.stormGap)/growth), p.shortest)
	default:
		p.stormGap = min(time.Duration(float64(p.stormGap)*growth), longestGap)
	}
	if p.asked = now; waiting >= stormSize {
		p.crowded = now
	}
	return max(p.shortest, p.stormGap, min(delay/perDelay, longestGap))
}

// inStorm reports whether the last gap was that of a storm.
func (p *pace) inStorm() bool { return p.stormGap > 0 }
