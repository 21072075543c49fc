package visibility

import (
	"context"
	"testing"
	"time"
)

func TestAwaitResponsive_WaitsForASlowMemberAndOnlyOnceForASilentOne(t *testing.T) {
	const slow = 60 * time.Millisecond
	lead(t, [2]time.Duration{time.Millisecond, slow}, func(tr *Tracker, members [2]*script) {
		index := uint64(0)
		held := func(takes time.Duration) time.Duration {
			members[1].takes.Store(int64(takes))
			index++
			began := time.Now()
			tr.Committed(index, 1)
			tr.AwaitResponsive(context.Background(), index)
			defer time.Sleep(time.Minute)
			return time.Since(began)
		}
		for i, c := range []struct{ takes, want time.Duration }{
			{slow, slow}, {slow, slow},
			{time.Second, MaxWait}, {time.Second, time.Millisecond},
			{slow, time.Millisecond}, {slow, slow},
			{-1, time.Millisecond},
		} {
			if got := held(c.takes); got != c.want {
				t.Errorf("write %d, with a member that takes %s, was held for %s, want %s", i, c.takes, got, c.want)
			}
		}
	})
}
