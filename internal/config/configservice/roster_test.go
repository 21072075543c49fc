package configservice

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

func TestClients_CountsEachPollingClientOnce(t *testing.T) {
	poll := func(address, name string, began, ended time.Duration) Listening {
		return Listening{Address: address, MD5: name, Span: &Span{Began: began, Ended: ended, Left: strings.HasSuffix(name, "left")}}
	}
	for want, watches := range map[string][]Listening{
		"third":             {poll("a", "first", 30, 20), poll("a", "second", 19, 10), poll("a", "third", 9, 0)},
		"second":            {poll("a", "first", 30, 20), poll("a", "second", 19, 10)},
		"":                  {poll("a", "first", 30, 20), poll("a", "second, left", 19, 10)},
		"first other":       {poll("a", "first", 30, 20), poll("b", "other", 19, 0)},
		"first neighbour":   {poll("a", "first", 30, 20), poll("a", "neighbour", 25, 0)},
		"quick2 slow":       {poll("a", "slow", 40, 21), poll("a", "quick1", 30, 20), poll("a", "quick2", 19, 0)},
		"here2 there":       {poll("a", "here1", 40, 21), {Address: "a", MD5: "there", Node: "n2", Span: &Span{Began: 30, Ended: 20}}, poll("a", "here2", 19, 0)},
		"connection polled": {poll("a", "polled", 30, 20), {Address: "a", MD5: "connection"}},
	} {
		var got []string
		for _, w := range Clients(watches) {
			got = append(got, w.MD5)
		}
		if slices.Sort(got); strings.Join(got, " ") != want {
			t.Errorf("clients %q, want %q", got, want)
		}
	}
}

func TestEndedListeners_AreBoundedInNumberAndAge(t *testing.T) {
	var e endedListeners
	now := time.Now()
	for range 5 {
		e.add(endedListener{watches: make([]endedWatch, maxEndedWatches/3), ended: now})
	}
	if len(e.listeners) != 3 {
		t.Errorf("%d polls are kept, want 3", len(e.listeners))
	}
	if e.expire(now.Add(endedMemory + 1)); len(e.listeners) != 0 || e.watches != 0 {
		t.Errorf("%d polls and %d watches outlive their time", len(e.listeners), e.watches)
	}
}

// A paused client loses its connection, and must not count as served for that.
func TestClients_KeepsOneThatDisconnectsWhileBehind(t *testing.T) {
	run(t, Options{}, func(t *testing.T, f *follower, s *Service) {
		connect := func(address, holds string) *Listener {
			time.Sleep(time.Second)
			l := s.Gate(nil, nil).Listen(config.Client{Address: address}, make(inbox, 100))
			if _, err := l.watch(t.Context(), []Watch{{nameA, config.MD5(holds)}}); err != nil {
				t.Fatal(err)
			}
			return l
		}
		listed := func(want ...string) {
			t.Helper()
			var got []string
			for _, w := range Clients(s.Listeners(ListenerQuery{Key: nameA.Key(), Ended: true})) {
				got = append(got, w.Address+" "+w.MD5)
			}
			if !slices.Equal(got, want) {
				t.Errorf("listed %q, want %q", got, want)
			}
		}
		f.publish(t, 0, "2")
		connect("paused", "1").Close()
		connect("stopped", "2").Close()
		listed("paused " + config.MD5("1"))
		back := connect("paused", "2")
		listed("paused " + config.MD5("2"))
		back.Close()
		listed()
	})
}

// A coarse clock gives the end of a poll and the start of the next the same time.
func TestClients_CountsOnceWhenTimesAreEqual(t *testing.T) {
	for name, c := range map[string]struct {
		spans []Span
		want  int
	}{
		"the next poll begins at once":        {[]Span{{Began: 30, Ended: 20}, {Began: 20}}, 1},
		"a poll takes no time":                {[]Span{{Began: 20, Ended: 20}}, 1},
		"a poll begins and ends at the query": {[]Span{{Began: 0, Ended: 1}}, 1},
		"several polls at one time":           {[]Span{{Began: 30, Ended: 20}, {Began: 20, Ended: 20}, {Began: 20, Ended: 20}, {Began: 20}}, 1},
		"two clients in step":                 {[]Span{{Began: 30, Ended: 20}, {Began: 30, Ended: 20}, {Began: 20}, {Began: 20}}, 2},
		"one of two has not polled again":     {[]Span{{Began: 30, Ended: 20}, {Began: 30, Ended: 20}, {Began: 20, Ended: 20}}, 2},
	} {
		var watches []Listening
		for _, span := range c.spans {
			watches = append(watches, Listening{Address: "a", Span: &span})
		}
		for _, order := range []string{"oldest first", "newest first"} {
			if got := len(Clients(watches)); got != c.want {
				t.Errorf("%s, %s: %d clients, want %d", name, order, got, c.want)
			}
			slices.Reverse(watches)
		}
	}
}
