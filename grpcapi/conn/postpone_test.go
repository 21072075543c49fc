package conn

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestPostponed_TheWaitGrowsWithTheFleet(t *testing.T) {
	for conns, want := range map[int]time.Duration{1: 5 * time.Second, 1000: 5 * time.Second, 1500: 7500 * time.Millisecond, 5000: 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			p, first, began := newPostponed(nil), new(Conn), time.Now()
			p.add(first)
			for range conns - 1 {
				p.add(new(Conn))
			}
			c, wait := p.next(true)
			for ; c == nil; c, wait = p.next(true) {
				time.Sleep(wait)
			}
			if took := time.Since(began); c != first || took != want {
				t.Errorf("%d connections: the first is resumed first: %v, after %s, want %s", conns, c == first, took, want)
			}
		})
	}
}
