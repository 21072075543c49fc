package rest

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Moment reads a parameter that is an RFC 3339 time or a duration before now. It is 0 for an empty one.
func Moment(field, text string, now time.Time) (ms int64, err error) {
	if text == "" {
		return 0, nil
	}
	if ago, err := time.ParseDuration(text); err == nil && ago >= 0 {
		return now.Add(-ago).UnixMilli(), nil
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return 0, registry.Invalid(field, text, "must be an RFC 3339 time or a duration such as 10m")
	}
	return at.UnixMilli(), nil
}
