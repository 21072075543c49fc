package memlimit

import (
	"cmp"
	"errors"
	"math"

	"github.com/dustin/go-humanize"
)

const (
	// Requests in flight take at most one part in requestParts of the limit, and subscriptions one in subscriptionParts.
	requestParts, subscriptionParts = 6, 7
	// assumedLimit stands in for a limit that is not known.
	assumedLimit = 4 << 30
	// minShare is the least that can be set, so that a forgotten unit is an error.
	minShare = 1 << 20
)

// RequestMemory is how many bytes all requests in flight may hold, for a setting: a size, or "auto", which
// empty means too.
func (l Limit) RequestMemory(setting string) (int64, error) { return l.share(setting, requestParts) }

// SubscriptionMemory is RequestMemory for listeners, subscriptions and fuzzy watches.
func (l Limit) SubscriptionMemory(setting string) (int64, error) {
	return l.share(setting, subscriptionParts)
}

func (l Limit) share(setting string, parts int64) (int64, error) {
	if setting == "" || setting == "auto" {
		return cmp.Or(l.Bytes, assumedLimit) / parts, nil
	}
	bytes, err := humanize.ParseBytes(setting)
	if err != nil || bytes < minShare || bytes > math.MaxInt64/4 {
		return 0, errors.New("must be auto or a size of at least 1MiB, such as 256MiB")
	}
	return int64(bytes), nil
}
