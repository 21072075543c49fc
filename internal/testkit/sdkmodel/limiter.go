package sdkmodel

import (
	"context"
	"crypto/md5"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// ErrLimited means that the SDK did not send a request, because it has sent the same one too often.
var ErrLimited = errors.New("more than the client's own limit")

// limiter lets five equal requests pass in a second. Only configuration clients have one.
type limiter struct {
	mu   sync.Mutex
	free map[[md5.Size]byte]time.Time // when a request may next be sent; a time in the past is credit
}

const limitStep = time.Second / 5

// await is Java's: a new request has no credit, and one beyond the limit waits for up to a second.
func (l *limiter) await(ctx context.Context, request string) error {
	wait, ok := l.reserve(request, 0, time.Second, time.Second)
	if !ok {
		return ErrLimited
	} else if wait > 0 {
		clock.Sleep(ctx, wait)
	}
	return ctx.Err()
}

// allow is Go's: five pass at once, and one beyond the limit fails.
func (l *limiter) allow(request string) bool {
	_, ok := l.reserve(request, 4*limitStep, 4*limitStep, 0)
	return ok
}

func (l *limiter) reserve(request string, firstCredit, maxCredit, maxWait time.Duration) (wait time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	now, key := time.Now(), md5.Sum([]byte(request))
	maps.DeleteFunc(l.free, func(_ [md5.Size]byte, at time.Time) bool { return now.Sub(at) > time.Minute })
	wait = -firstCredit
	if at, found := l.free[key]; found {
		wait = max(at.Sub(now), -maxCredit)
	}
	if wait > maxWait {
		return 0, false
	}
	if l.free == nil {
		l.free = map[[md5.Size]byte]time.Time{}
	}
	l.free[key] = now.Add(wait + limitStep)
	return wait, true
}
