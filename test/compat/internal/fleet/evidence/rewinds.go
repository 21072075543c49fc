package evidence

import (
	"strings"
	"time"
)

// javaLogTime is the time format that test/compat/sdk gives the Java agents' logger.
const javaLogTime = "2006-01-02_15:04:05.000-0700"

// Rewinds finds in the log of a Java 1.4 SDK when it replaced a list by an older one. That SDK receives
// lists from every node that it has polled, and only warns when they arrive out of order.
func Rewinds(log string) (times []time.Time) {
	for line := range strings.Lines(log) {
		stamp, message, _ := strings.Cut(line, " ")
		if at, err := time.Parse(javaLogTime, stamp); err == nil && strings.Contains(message, "out of date data received") {
			times = append(times, at)
		}
	}
	return times
}
