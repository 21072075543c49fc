package cli

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// Period turns the values of --since and --until into times, so that they stay the same from page to page.
func Period(since, until string, now time.Time) (from, to string, err error) {
	var ends [2]time.Time
	var texts [2]string
	for i, flag := range [...][2]string{{"since", since}, {"until", until}} {
		if flag[1] == "" {
			continue
		}
		if ago, err := input.Duration(flag[1]); err == nil && ago >= 0 {
			ends[i] = now.Add(-ago)
		} else if ends[i], err = input.Time(flag[1]); err != nil {
			return "", "", Usagef("--%s %q: must be a duration before now such as 24h, or a time with a zone such as 2030-01-02T15:04:05+08:00", flag[0], flag[1])
		}
		texts[i] = ends[i].UTC().Format(time.RFC3339Nano)
	}
	if since != "" && until != "" && ends[1].Before(ends[0]) {
		return "", "", Usagef("--until %s lies before --since %s", until, since)
	}
	return texts[0], texts[1], nil
}
