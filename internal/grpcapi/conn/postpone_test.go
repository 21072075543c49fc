package conn

import (
	"context"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

func TestPostponed_TheWaitGrowsWithTheFleet(t *testing.T) {
	for conns, want := range map[int]time.Duration{1: 5 * time.Second, 1000: 5 * time.Second, 1500: 7500 * time.Millisecond, 5000: 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			p, first, began := newPostponed(nil, notify.LongLeeway), new(Conn), time.Now()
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

type alwaysBusy struct{}

func (alwaysBusy) Busy() bool { return true }

func TestPostponed_OverdueConnectionsDoNotEachWaitForACore(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const conns = 6400
	p := newPostponed(alwaysBusy{}, notify.LongLeeway)
	for range conns {
		since, _ := p.conns.Put(new(Conn))
		*since = time.Now().Add(-maxPostpone)
	}
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { p.run(ctx) })
	turns := 0 // of other work on the one core
	for ; p.len() > 0; turns++ {
		runtime.Gosched()
	}
	stop()
	wg.Wait()
	if turns < 10 || turns > conns/4 {
		t.Errorf("other work had %d turns while %d overdue connections were resumed; want some, and far fewer than one each", turns, conns)
	}
}
