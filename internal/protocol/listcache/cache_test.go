package listcache

import (
	"runtime"
	"strconv"
	"testing"
	"weak"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func service(name string, revision uint64) *registry.Service {
	d := registry.NewDraft(registry.NewServiceKey("", "", name), 1)
	d.Touch(revision, 1)
	return d.Service()
}

// fixture is a cache whose lists are the revisions that they were rendered from.
type fixture struct {
	*Cache[int, uint64]
	limit, reported int64
}

func newFixture(limit int64) *fixture {
	f := &fixture{limit: limit}
	f.Cache = New[int, uint64](Options{
		Limit: func() int64 { return f.limit }, Resized: func(delta int64) { f.reported += delta },
	})
	return f
}

func (f *fixture) fill(s *registry.Service, view, size int) uint64 {
	return f.Fill(s, view, func() (uint64, int) { return s.Revision, size })
}

func (f *fixture) has(s *registry.Service, view int) bool {
	_, found := f.Get(s, view)
	return found
}

func TestCache_FollowsItsLimitAndReportsItsSize(t *testing.T) {
	const size = 1024
	f := newFixture(0)
	var all []*registry.Service
	for _, f.limit = range []int64{32 * size, 128 * size, 16 * size} {
		for range 2000 { // enough to fill every shard
			s := service(strconv.Itoa(len(all)), 1)
			all = append(all, s)
			f.fill(s, 0, size-overhead)
		}
		held := int64(0)
		for _, s := range all {
			if f.has(s, 0) {
				held += size
			}
		}
		if held != f.limit || f.reported != held {
			t.Errorf("holds %d bytes and reports %d, want %d", held, f.reported, f.limit)
		}
	}
}

func TestCache_KeepsOnlyTheNewestState(t *testing.T) {
	f, old, newest := newFixture(1<<20), service("a", 1), service("a", 2)
	for _, s := range []*registry.Service{old, newest, old} {
		if got := f.fill(s, 0, 1); got != s.Revision {
			t.Errorf("revision %d got the list of %d", s.Revision, got)
		}
	}
	if f.has(old, 0) || !f.has(newest, 0) || f.reported != 1+overhead {
		t.Errorf("old kept: %v, newest kept: %v, %d bytes", f.has(old, 0), f.has(newest, 0), f.reported)
	}
}

func TestCache_BoundsTheViewsOfAService(t *testing.T) {
	f, s := newFixture(1<<20), service("a", 1)
	for view := range 2 * maxViews {
		if f.fill(s, view, 1); f.has(s, view) != (view < maxViews) {
			t.Errorf("view %d kept: %v", view, f.has(s, view))
		}
	}
}

func TestCache_HoldsAtMostTwiceItsLimitAndOneList(t *testing.T) {
	const limit = 1 << 20
	f := newFixture(limit)
	for i := range 100 {
		s := service(strconv.Itoa(i), 1)
		for view := range maxViews {
			if f.fill(s, view, limit/3); f.has(s, view) != (view < 3) || f.reported > 2*limit+limit/3 {
				t.Fatalf("service %d, view %d: kept %t, %d bytes", i, view, f.has(s, view), f.reported)
			}
		}
	}
}

func TestCache_DoesNotKeepAServiceAlive(t *testing.T) {
	f, s := newFixture(1<<20), service("a", 1)
	f.fill(s, 0, 1)
	left := weak.Make(s)
	if runtime.GC(); left.Value() != nil {
		t.Error("the service was not collected")
	}
	runtime.KeepAlive(f)
}

func TestCache_DoesNotFillUpWithServicesThatAreGone(t *testing.T) {
	const rounds, perRound = 20, 500
	f, lasting := newFixture(1<<30), service("lasting", 1)
	f.fill(lasting, 0, 0)
	for round := range rounds {
		for i := range perRound {
			f.fill(service(strconv.Itoa(round*perRound+i), 1), 0, 0)
		}
		runtime.GC()
	}
	if lists := f.reported / overhead; lists > 3*perRound || !f.has(lasting, 0) {
		t.Errorf("holds %d lists after rounds of %d; the lasting one among them: %v", lists, perRound, f.has(lasting, 0))
	}
}
