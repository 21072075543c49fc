package main

import (
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// notebook collects the lists that one consumer held. It is safe for concurrent use.
type notebook struct {
	mu    sync.Mutex
	lists map[string][]judge.Sighting
}

// add notes a list that was held at some moment between from and now.
func (n *notebook) add(service string, from time.Time, hosts map[string]judge.Values) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.lists == nil {
		n.lists = map[string][]judge.Sighting{}
	}
	n.lists[service] = append(n.lists[service], judge.Sighting{Span: judge.Span{From: from, To: time.Now()}, Hosts: hosts})
}

func (n *notebook) snapshot() map[string][]judge.Sighting {
	n.mu.Lock()
	defer n.mu.Unlock()
	lists := map[string][]judge.Sighting{}
	for service, sightings := range n.lists {
		lists[service] = slices.Clone(sightings)
	}
	return lists
}

// heldUntil turns a series of updates into sightings: each list is seen when it comes, and again just
// before the next one replaces it.
func heldUntil(end time.Time, updates map[string][]judge.Sighting) map[string][]judge.Sighting {
	lists := map[string][]judge.Sighting{}
	for service, series := range updates {
		for i, s := range series {
			until := end
			if i+1 < len(series) {
				until = series[i+1].From
			}
			lists[service] = append(lists[service], s, judge.Sighting{Span: judge.Span{From: until, To: until}, Hosts: s.Hosts})
		}
	}
	return lists
}
