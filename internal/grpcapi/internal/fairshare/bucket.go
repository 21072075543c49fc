package fairshare

import "time"

// bucket is a token bucket that may be overdrawn, so that a message can be larger than the burst.
// The zero time is a full bucket.
type bucket struct {
	empty time.Time // when it has, or had, no bytes left
}

// limit is the size of a bucket.
type limit struct {
	rate  float64       // bytes a second
	burst time.Duration // how long it takes to fill
}

// after is the bucket once bytes are taken from it.
func (l limit) after(b bucket, bytes int, now time.Time) bucket {
	if full := now.Add(-l.burst); b.empty.Before(full) {
		b.empty = full
	}
	return bucket{b.empty.Add(time.Duration(float64(bytes) / l.rate * float64(time.Second)))}
}

// debt is how long an overdrawn bucket takes to recover; not positive when it is not overdrawn.
func (b bucket) debt(now time.Time) time.Duration {
	if !b.empty.After(now) {
		return 0
	}
	return b.empty.Sub(now)
}
