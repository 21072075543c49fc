package ring

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

func TestRing_IsBoundedByBytesAndForgetsWholeEntries(t *testing.T) {
	key := registry.NewServiceKey("", "", "s")
	r := New(1000, 20_000)
	for i := range uint64(100) {
		in := &registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 80}}}
		in.Metadata = registry.Metadata{{Key: "k", Value: strings.Repeat("v", 500)}}
		e := notify.ServiceEvent{Service: key, Index: i + 1, Changes: []notify.InstanceEvent{{After: in}}}
		r.Add(time.Now(), []notify.ServiceEvent{e, e, e})
		n, bytes := r.Size()
		if bytes > 20_000 || n%3 != 0 {
			t.Fatalf("%d events of %d bytes", n, bytes)
		}
	}
	if n, _ := r.Size(); n < 9 || r.floor != 100-uint64(n/3) {
		t.Errorf("%d events above %d", n, r.floor)
	}
	w := notify.Watch{Namespace: "public", Group: "DEFAULT_GROUP", Name: "s"}
	w.After = r.floor
	if got, upTo, ok := r.After(w); !ok || upTo != 100 || len(got) != r.events.len() {
		t.Errorf("%d events up to %d, %t", len(got), upTo, ok)
	}
	w.After--
	if _, _, ok := r.After(w); ok {
		t.Error("the ring claims to reach below its floor")
	}
}

func TestRing_KeepsAndFindsTheEventsOfALargeDrain(t *testing.T) {
	in := &registry.Instance{Spec: registry.Spec{Enabled: true, Metadata: registry.Metadata{{Key: "k", Value: strings.Repeat("v", 2000)}}}}
	var events []notify.ServiceEvent
	for i := range 1000 {
		events = append(events, notify.ServiceEvent{Service: registry.NewServiceKey("", "", fmt.Sprint(i%500)), Index: uint64(1 + i/500),
			Changes: []notify.InstanceEvent{{Before: in, After: in.Withheld()}}})
	}
	r := New(1000, 1<<20)
	r.Add(time.Now(), events)
	for _, want := range events {
		if e, found := r.Find(want.Service, want.Index); !found || e.Service != want.Service || e.Index != want.Index {
			t.Fatalf("%v at %d: %+v", want.Service, want.Index, e)
		}
	}
	r.Reset(3)
	if len(r.places) > 0 {
		t.Error("the places outlast their entries")
	}
}

func TestRing_KeepsEventsFromBeforeAReplacementOnlyForFind(t *testing.T) {
	key := registry.NewServiceKey("", "", "s")
	r := New(3, 20_000)
	r.Add(time.Now(), []notify.ServiceEvent{{Service: key, Index: 1}, {Service: key, Index: 2}})
	r.Replace(time.Now(), 9, []notify.ServiceEvent{{Service: key, Index: 7}}, true)
	r.Add(time.Now(), []notify.ServiceEvent{{Service: key, Index: 10}})
	for index, want := range map[uint64]bool{1: false, 2: true, 7: true, 10: true} {
		if e, found := r.Find(key, index); found != want || e.Skipped != (index == 7) {
			t.Errorf("index %d: %+v, %t", index, e, found)
		}
	}
	if events, _, resets, _ := r.From(2); len(events) != 1 || resets != 1 {
		t.Errorf("streams get %v after %d resets", events, resets)
	}
	if _, _, ok := r.After(notify.Watch{After: 8}); ok {
		t.Error("a watch resumes across the replacement")
	}
}

func TestRing_ReturnsEventsInOrderAcrossBlocks(t *testing.T) {
	const kept, perEntry = 3*blockEvents + 2, 7
	key := registry.NewServiceKey("", "", "s")
	r := New(kept, 1<<30)
	next := uint64(1)
	for index := uint64(1); index <= 2*blockEvents; index++ {
		r.Add(time.Now(), slices.Repeat([]notify.ServiceEvent{{Service: key, Index: index}}, perEntry))
		events, after, _, missed := r.From(next)
		if missed || len(events) != perEntry || events[0].Index != index || events[perEntry-1].Index != index {
			t.Fatalf("entry %d: missed %t, %+v", index, missed, events)
		}
		next = after
	}
	events, _, ok := r.After(notify.Watch{Namespace: "public", Group: "DEFAULT_GROUP", Name: "s", After: r.floor})
	if !ok || len(events) != kept || events[0].Index != r.floor+1 {
		t.Errorf("%d events above %d, %t", len(events), r.floor, ok)
	}
	if blocks := len(r.events.blocks); blocks > kept/blockEvents+2 {
		t.Errorf("%d blocks hold %d events", blocks, kept)
	}
}
