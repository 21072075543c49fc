package cluster

import (
	"fmt"
	"net/url"

	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

// Timeouts are an instance's metadata parameter with its heartbeat settings in milliseconds:
// between beats, to unhealthy, to gone.
func Timeouts(interval, beat, deletion int) string {
	return "metadata=" + url.QueryEscape(fmt.Sprintf(
		`{"preserved.heart.beat.interval":"%d","preserved.heart.beat.timeout":"%d","preserved.ip.delete.timeout":"%d"}`, interval, beat, deletion))
}

var (
	// Lasting are the timeouts of an instance that a test does not beat and that stays.
	Lasting = Timeouts(5000, 600_000, 900_000)
	// Short leaves a busy machine seconds between beats, and ends soon all the same.
	Short = Timeouts(1000, 4000, 6000)
	// Brief is for an instance that is to leave.
	Brief = Timeouts(300, 1500, 3000)
)

// LongForm tells whether the rounds that take minutes are asked for: ROLLCALL_E2E=long.
func LongForm() bool { return longform.Asked() }
