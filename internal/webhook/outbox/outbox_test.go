package outbox

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// tally is a Digest that counts each record by its values.
type tally map[any]int

func (t tally) Add(r Record)  { t.count(r, 1) }
func (t tally) Drop(r Record) { t.count(r, -1) }

func (t tally) count(r Record, n int) {
	var values any
	switch r := r.(type) {
	case *Head:
		values = [...]any{r.LastSeq, len(r.Lost)}
	case *Hook:
		values = [...]any{r.Name, r.Kinds, len(r.Namespaces), r.Progress, r.Skipped, r.SkippedAt}
	case *Event:
		values = *r
	case *Outage:
		values = *r
	}
	if t[values] += n; t[values] == 0 {
		delete(t, values)
	}
}

type fixture struct {
	Outbox
	t *testing.T
	d tally
}

// newFixture has a webhook for each namespace, with that name. At the end of the test the digest must be that of
// the records, and they must load.
func newFixture(t *testing.T, namespaces ...string) *fixture {
	f := &fixture{t: t, d: tally{}}
	for _, name := range namespaces {
		f.must(f.Subscribe(f.d, Subscribe{name, Filter{AllKinds, []string{name}}}))
	}
	t.Cleanup(func() {
		loaded, err := load(f.Records()...)
		counted := tally{}
		for _, r := range loaded.Records() {
			counted.Add(r)
		}
		if err != nil || !maps.Equal(counted, f.d) || loaded.bytes != f.bytes {
			t.Errorf("loaded %d records of %d bytes, the digest has %d of %d: %v", len(counted), loaded.bytes, len(f.d), f.bytes, err)
		}
	})
	return f
}

func load(records ...Record) (Outbox, error) {
	var l Loader
	for _, r := range records {
		if err := l.Load(r); err != nil {
			return Outbox{}, err
		}
	}
	return l.Finish()
}

func (f *fixture) must(_ bool, err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) happen(n int, namespace, reason string) {
	for range n {
		f.Append(f.d, Event{Kind: ConfigChanged, Namespace: namespace, Reason: reason})
	}
}

func (f *fixture) want(name string, pending int, skipped uint64) {
	f.t.Helper()
	if b, _ := f.Backlog(name, MaxEvents); len(b.Events) != pending || b.Skipped != skipped {
		f.t.Errorf("%s: %d pending and %d skipped, want %d and %d", name, len(b.Events), b.Skipped, pending, skipped)
	}
}

func TestOutbox_KeepsOnlyWhatIsAwaited(t *testing.T) {
	f := newFixture(t, "dead", "live")
	f.happen(1, "dead", "")
	f.happen(5, "unwanted", "")
	for round := range uint64(3) {
		f.happen(MaxEvents/2, "live", "")
		f.must(f.Advance(f.d, Advance{"live", Progress{Position: f.head.LastSeq, Delivered: (round + 1) * MaxEvents / 2}}, false))
	}
	f.want("dead", 1, 0)
	f.must(f.Subscribe(f.d, Subscribe{"late", Filter{Kinds: AllKinds}}))
	f.want("late", 0, 0)
	if f.must(f.Subscribe(f.d, Subscribe{Name: "dead"})); len(f.events) != 0 {
		t.Errorf("%d events are left", len(f.events))
	}
}

func TestOutbox_OverflowIsCountedForWhoLosesEvents(t *testing.T) {
	f := newFixture(t, "a", "b")
	f.happen(3, "a", "")
	f.happen(MaxEvents+2, "b", "")
	f.want("a", 0, 3)
	f.want("b", MaxEvents, 2)

	// The receiver had the two dropped events and one more, but the commit came too late.
	late := Advance{"b", Progress{Position: 6, Delivered: 3}}
	for range 2 {
		f.must(f.Advance(f.d, late, true))
		f.want("b", MaxEvents-1, 0)
	}
	if f.happen(MaxEvents/2, "a", strings.Repeat("x", 1000)); f.bytes > MaxBytes || f.bytes < MaxBytes-2000 {
		t.Errorf("%d bytes", f.bytes)
	}
}

func TestOutbox_RefusesImpossibleCommands(t *testing.T) {
	f := newFixture(t, "a")
	f.happen(2, "a", "")
	f.must(f.Advance(f.d, Advance{"a", Progress{Position: 1, Delivered: 1}}, true))
	for _, c := range []Advance{{Name: "b"}, {Name: "a"}, {"a", Progress{Position: 3, Delivered: 1}}, {"a", Progress{Position: 2, Delivered: 2, Announced: 1}}} {
		if _, err := f.Advance(f.d, c, true); !errors.Is(err, registry.ErrGuardFailed) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	for _, c := range []Subscribe{{"a b", Filter{Kinds: AllKinds}}, {"a", Filter{Kinds: 1}}, {"a", Filter{AllKinds, []string{"b", "a"}}}} {
		if _, err := f.Subscribe(f.d, c); !errors.Is(err, registry.ErrInvalid) {
			t.Errorf("%+v: %v", c, err)
		}
	}
	f.want("a", 1, 0)
}

func TestOutbox_ForgetsTheOldestOutage(t *testing.T) {
	f := newFixture(t)
	f.must(f.Subscribe(f.d, Subscribe{"up", Filter{Kinds: KindsNamed("service.up")}}))
	service := func(i int) registry.ServiceKey { return registry.NewServiceKey("", "", fmt.Sprint(i)) }
	for i := range MaxOutages + 1 {
		f.Down(f.d, service(i), Stamp{Time: 7}, ByHealth, "", false)
	}
	f.Up(f.d, service(0), Stamp{}, "")
	f.want("up", 0, 0)
	if f.Up(f.d, service(1), Stamp{}, ""); len(f.events) != 1 || f.events[0].Since != 7 {
		t.Errorf("%d events", len(f.events))
	}
}

func TestLoader_RefusesContradictions(t *testing.T) {
	head, hook := &Head{LastSeq: 2}, &Hook{Name: "a", Filter: Filter{Kinds: AllKinds}}
	event := func(seq uint64) *Event { return &Event{Seq: seq, Kind: MemberLost} }
	for name, rest := range map[string][]Record{
		"two heads": {head}, "a webhook twice": {hook}, "events out of order": {event(2), event(1)}, "an event twice": {event(1), event(1)},
		"an event ahead": {event(3)}, "an event without a kind": {&Event{Seq: 1}}, "an outage twice": {&Outage{}, &Outage{}},
		"a position ahead": {&Hook{Name: "b", Filter: hook.Filter, Progress: Progress{Position: 3}}},
	} {
		if _, err := load(slices.Concat([]Record{head, hook}, rest)...); err == nil {
			t.Errorf("%s: loaded", name)
		}
	}
	for _, alone := range []Record{head, hook} {
		if _, err := load(alone); err == nil {
			t.Errorf("%T alone: loaded", alone)
		}
	}
}

func TestSubscribe_AnotherFilterCountsWhatItDropsAndReplaysNothing(t *testing.T) {
	f := newFixture(t, "dead", "quiet")
	for range 3 {
		f.Append(f.d, Event{Stamp: Stamp{Index: 1, Time: 5}, Kind: ConfigChanged, Namespace: "dead"})
	}
	f.must(f.Subscribe(f.d, Subscribe{"quiet", Filter{Kinds: AllKinds}}))
	if quiet := &f.hooks[1]; slices.ContainsFunc(f.events, quiet.Awaits) {
		t.Errorf("a wider filter brings another webhook's backlog: %+v", quiet)
	}
	f.must(f.Subscribe(f.d, Subscribe{"dead", Filter{AllKinds, []string{"other"}}}))
	if dead := f.hooks[0]; dead.Skipped != 3 || len(f.events) > 0 {
		t.Errorf("after a narrower filter: %+v with %d events", dead, len(f.events))
	}
}

func TestFilter_DiscardsGoToThoseWithAllKindsOrByName(t *testing.T) {
	drafted, discarded := KindsNamed("config.drafted"), KindsNamed("config.discarded")
	for kinds, wanted := range map[Kinds]bool{AllKinds: true, AllKinds | drafted: true, discarded: true, drafted: false, KindsNamed("config"): false} {
		f := Filter{kinds, []string{"prod"}}
		if f.Wants(ConfigDiscarded, "prod") != wanted || f.Wants(ConfigDiscarded, "dev") {
			t.Errorf("the filter %s is wrong about discards", kinds.Names())
		}
	}
	if !(Filter{Kinds: AllKinds | discarded}).Wants(ConfigDrafted, "prod") {
		t.Error("naming discards takes the drafts away")
	}
}

func TestFilter_DraftsGoToThoseWithAllKindsOrByName(t *testing.T) {
	for kinds, wanted := range map[Kinds]bool{AllKinds: true, KindsNamed("config.drafted"): true, KindsNamed("config"): false, KindsNamed("service"): false} {
		f := Filter{kinds, []string{"prod"}}
		if f.Wants(ConfigDrafted, "prod") != wanted || f.Wants(ConfigDrafted, "dev") {
			t.Errorf("the filter %s is wrong about drafts", kinds.Names())
		}
	}
}
