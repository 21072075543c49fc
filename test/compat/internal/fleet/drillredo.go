package main

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/evidence"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const (
	// redoWithin is Java's redo period of 3 s, and time to commit and to push on a busy machine.
	redoWithin = 8 * time.Second
	// selfClosedPercent is the fleet test's cap. A drill has so few connections that one is always allowed.
	selfClosedPercent = 5
)

// selfCloses are the connections that providers closed themselves although their node worked, as Java does when
// it reconnects twice after an outage. The instance is then absent until the SDK's next redo.
type selfCloses struct {
	closed   map[string][]time.Time // by instance
	carriers int                    // all connections that carried a call
	absent   map[string]bool        // the instances for which explains said yes
}

// findSelfCloses goes only by the gates' records.
func findSelfCloses(outages evidence.Outages, byClient map[string][]gate.Link) *selfCloses {
	s := &selfCloses{closed: map[string][]time.Time{}, absent: map[string]bool{}}
	for _, links := range byClient {
		ip := "" // a provider of a drill has one instance
		for _, l := range links {
			if len(l.Sent) > 0 {
				ip = l.Sent[0].IP
				s.carriers++
			}
		}
		for _, e := range outages.Gaps(ip, links, redoWithin) {
			if e.Reason == judge.SelfClosed && e.Version == "" {
				s.closed[ip] = append(s.closed[ip], e.From)
			}
		}
	}
	return s
}

// explains reports whether the whole absence of an instance lies within redoWithin after such a close, and notes it.
func (s *selfCloses) explains(ip string, absence judge.Span) bool {
	found := slices.ContainsFunc(s.closed[ip], func(closed time.Time) bool {
		return !absence.From.Before(closed) && !absence.To.After(closed.Add(redoWithin))
	})
	if found {
		s.absent[ip] = true
	}
	return found
}

// excessive reports whether so many were absent that the server may have provoked it.
func (s *selfCloses) excessive() bool {
	return len(s.absent) > max(1, s.carriers*selfClosedPercent/100)
}
