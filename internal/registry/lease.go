package registry

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Metadata keys that Nacos clients use to set the life of an ephemeral instance,
// in milliseconds, and to choose how its id is made.
const (
	KeyBeatInterval  = "preserved.heart.beat.interval"
	KeyBeatTimeout   = "preserved.heart.beat.timeout"
	KeyDeleteTimeout = "preserved.ip.delete.timeout"
	KeyIDGenerator   = "preserved.instance.id.generator"
)

// KeyMirror is the metadata key that marks a mirror: the copy that `rollcall import --follow`
// keeps of an instance of another registry. Its value names that registry and is not empty.
const KeyMirror = "rollcall.mirror"

// Defaults of an instance's timeouts, in milliseconds, and the largest value kept
// (a larger one is lowered to it): 24 days.
const (
	DefaultBeatInterval  = 5_000
	DefaultBeatTimeout   = 15_000
	DefaultDeleteTimeout = 30_000
	MaxTimeout           = 24 * 24 * 3600 * 1000
)

// unhealthyFor is how long a silent instance is unhealthy before its eviction at least, unless it sets a delete timeout.
const unhealthyFor = DefaultDeleteTimeout - DefaultBeatTimeout

// Timeouts are an ephemeral instance's beat interval, beat timeout and delete
// timeout in milliseconds. Strictly more than Beat without a beat makes it
// unhealthy, strictly more than Delete removes it.
type Timeouts struct {
	Interval uint32
	Beat     uint32
	Delete   uint32
}

// DefaultTimeouts are those of an instance whose metadata says nothing.
func DefaultTimeouts() Timeouts {
	return Timeouts{DefaultBeatInterval, DefaultBeatTimeout, DefaultDeleteTimeout}
}

// ParseTimeouts reads the timeouts out of an instance's metadata. A value that is no
// number of milliseconds means the default, as in Nacos; its key is returned in bad
// so that the caller can log it. An interval of 0 means the default too, since a
// client must be told to wait. An unset delete timeout follows a long heartbeat timeout.
// The error, an ErrInvalid that names the key, says that
// a timeout lies below the interval (refused by Nacos since 2.0).
func ParseTimeouts(m Metadata) (t Timeouts, bad []string, err error) {
	t = DefaultTimeouts()
	if !slices.ContainsFunc(m, func(p Pair) bool { return strings.HasPrefix(p.Key, "preserved.") }) {
		return t, nil, nil
	}
	read := func(key string, fallback uint32) uint32 {
		text, found := m.Get(key)
		if !found {
			return fallback
		}
		ms, ok := parseMillis(text)
		if !ok || (ms == 0 && key == KeyBeatInterval) {
			bad = append(bad, key)
			return fallback
		}
		return ms
	}
	t.Interval = read(KeyBeatInterval, t.Interval)
	t.Beat = read(KeyBeatTimeout, t.Beat)
	t.Delete = read(KeyDeleteTimeout, max(t.Delete, t.Beat+unhealthyFor))
	return t, bad, t.Validate()
}

// Validate refuses a timeout below the interval.
func (t Timeouts) Validate() error {
	if t.Beat < t.Interval {
		return invalidTimeout(KeyBeatTimeout, t.Beat, t.Interval)
	}
	if t.Delete < t.Interval {
		return invalidTimeout(KeyDeleteTimeout, t.Delete, t.Interval)
	}
	return nil
}

// SetsDeleteTimeout reports whether metadata has a usable value for KeyDeleteTimeout.
func SetsDeleteTimeout(m Metadata) bool {
	text, _ := m.Get(KeyDeleteTimeout)
	_, usable := parseMillis(text)
	return usable
}

func invalidTimeout(key string, ms, interval uint32) error {
	return Invalid(key, strconv.Itoa(int(ms)),
		fmt.Sprintf("must not be below %s (%d ms)", KeyBeatInterval, interval))
}

// parseMillis reads digits only, as Nacos does: no sign, no blank, no fraction.
func parseMillis(text string) (uint32, bool) {
	if text == "" {
		return 0, false
	}
	var n uint64
	for i := 0; i < len(text); i++ {
		if text[i] < '0' || text[i] > '9' {
			return 0, false
		}
		if n <= MaxTimeout {
			n = n*10 + uint64(text[i]-'0')
		}
	}
	return uint32(min(n, MaxTimeout)), true
}

// LeaseRef names one grant of a lease. A new lease gets the lowest free number from 1 on, so that the
// number follows from the state.
type LeaseRef struct {
	Number uint32
	Grant  Position
}

// Lease is the replicated record that keeps one ephemeral instance: number, grant and
// timeouts. When it was last renewed is known to the leader alone and never replicated.
type Lease struct {
	LeaseRef
	Timeouts Timeouts
	// Key and Healthy are those of the instance that the lease keeps.
	Key     InstanceKey
	Healthy bool
}

// LeaseObserver is told of every change of a lease, inside Apply, in log order. Its
// methods run under the state's lock: they must not block and must not call back.
type LeaseObserver interface {
	// LeaseGranted reports a new lease or a new grant of a known number.
	LeaseGranted(l Lease)
	// LeaseFlipped reports that the health of the instance behind a lease changed.
	LeaseFlipped(ref LeaseRef, healthy bool)
	// LeaseReleased reports that the instance is gone and the number free.
	LeaseReleased(ref LeaseRef)
	// LeasesReset reports that all state was replaced by a snapshot: forget everything;
	// a LeaseGranted for each lease follows.
	LeasesReset()
}
