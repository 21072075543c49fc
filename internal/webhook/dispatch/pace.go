package dispatch

import (
	"math/rand/v2"
	"time"
)

// A chat gets at most 8 messages in a minute, or 12 failed attempts, and 6 tests. DingTalk and WeCom allow 20
// in a minute, Feishu 100, and Slack one in a second.
const (
	// chatGather is the wait for events that belong with the first one.
	chatGather    = 2 * time.Second
	chatBurst     = 4
	chatEvery     = 15 * time.Second
	chatRetry     = 5 * time.Second
	chatTestEvery = 10 * time.Second
)

const (
	firstRetry = time.Second
	lastRetry  = 30 * time.Second
)

// A pace is the time, in milliseconds since 1970, at which a chat may get a whole burst again.

// paceWait is how long the next message must wait. Its bound covers an earlier leader whose clock was ahead.
func paceWait(pace int64, now time.Time) time.Duration {
	return min(max(time.UnixMilli(pace).Add(-(chatBurst-1)*chatEvery).Sub(now), 0), chatEvery)
}

// paceAfter is the pace after a message.
func paceAfter(pace int64, now time.Time) int64 {
	next := max(pace, now.UnixMilli()) + chatEvery.Milliseconds()
	return min(next, now.Add(chatBurst*chatEvery).UnixMilli())
}

// backoff is the pause after some failures in a row.
func backoff(failures int) time.Duration {
	pause := min(firstRetry<<min(failures-1, 10), lastRetry)
	return pause - rand.N(pause/4)
}
