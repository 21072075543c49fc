package stamps

import (
	"bytes"
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const commitTime = 10 * time.Millisecond

type fakeLog struct {
	skew              time.Duration // of the leader's clock
	leaderless, stuck atomic.Bool
	last, proposed    atomic.Int64
}

func (l *fakeLog) LastTime() int64 { return l.last.Load() }
func (l *fakeLog) HasLeader() bool { return !l.leaderless.Load() }
func (l *fakeLog) write()          { l.last.Store(time.Now().Add(l.skew).UnixMilli()) }

func (l *fakeLog) Advance(ctx context.Context) error {
	l.proposed.Add(1)
	if l.stuck.Load() {
		<-ctx.Done()
		return ctx.Err()
	}
	clock.Sleep(ctx, commitTime)
	l.write()
	return nil
}

// running returns a function that connects a client.
func running(t *testing.T, log Log) func() *Arrival {
	floor := NewFloor(log)
	var run sync.WaitGroup
	run.Go(func() { _ = floor.Run(t.Context()) })
	t.Cleanup(run.Wait)
	return func() *Arrival {
		a := new(Arrival)
		a.Begin(floor)
		return a
	}
}

func TestAwait(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*fakeLog)
		waits   time.Duration
		early   bool
		entries int64
	}{
		"an idle cluster":           {prepare: func(*fakeLog) {}, waits: commitTime, entries: 1},
		"a slow leader's clock":     {prepare: func(l *fakeLog) { l.skew = -time.Hour }, waits: commitTime, entries: 1},
		"a write just before":       {prepare: (*fakeLog).write, early: true, entries: 1},
		"a write since the arrival": {prepare: func(l *fakeLog) { time.Sleep(commitTime); l.write() }},
		"no leader":                 {prepare: func(l *fakeLog) { l.leaderless.Store(true) }, early: true, entries: 1},
		"a silent leader":           {prepare: func(l *fakeLog) { l.stuck.Store(true) }, waits: maxWait, early: true, entries: 2},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				log := new(fakeLog)
				a := running(t, log)()
				c.prepare(log)
				began := time.Now()
				date := a.Await(t.Context())
				a.Await(t.Context())
				if waited := time.Since(began); waited != c.waits || date.Early != c.early {
					t.Errorf("%+v after %s", date, waited)
				}
				synctest.Wait()
				log.leaderless.Store(false)
				log.stuck.Store(false)
				time.Sleep(time.Hour)
				if a.Early() || log.proposed.Load() != c.entries {
					t.Errorf("in the end %+v after %d entries", a.Date(), log.proposed.Load())
				}
			})
		})
	}
}

func TestFloor_ConnectionsShareEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := &fakeLog{skew: -time.Hour}
		connect := running(t, log)
		connect()
		time.Sleep(time.Hour)
		if n := log.proposed.Load(); n != 0 {
			t.Errorf("%d entries for a client that reads no list", n)
		}
		var clients sync.WaitGroup
		for range 1000 {
			clients.Go(func() {
				began := time.Now()
				connect().Await(t.Context())
				if waited := time.Since(began); waited > commitTime {
					t.Errorf("a client waited %s", waited)
				}
			})
			time.Sleep(time.Millisecond)
		}
		clients.Wait()
		time.Sleep(time.Hour)
		if n := log.proposed.Load(); n != 5 {
			t.Errorf("%d entries, want four in that second and one for the last clients", n)
		}
	})
}

func TestPut_ChangesOnlyTheStampAndSharesTheHosts(t *testing.T) {
	key := registry.NewServiceKey("", "", "orders")
	view := message.View{Clusters: afterHosts + "1"}
	list := message.AppendList(nil, &registry.Service{Key: key, Stamp: 7}, view)
	cached := bytes.Clone(list)
	got := Put(message.Notify("1", key, list), 1234)
	want := message.Notify("1", key, message.AppendList(nil, &registry.Service{Key: key, Stamp: 1234}, view))
	if !bytes.Equal(got.Append(nil), want.Append(nil)) {
		t.Errorf("got %q", got.Append(nil))
	}
	if &got.More[0][0] != &list[0] || !bytes.Equal(list, cached) {
		t.Error("the cached list was copied or modified")
	}
}
