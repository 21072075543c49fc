package main

import (
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/evidence"
)

// faultLog records what the test did to nodes and clients, and when. It is safe for concurrent use.
type faultLog struct {
	mu      sync.Mutex
	entries []faultEntry
}

// effect is what a fault means for those who depend on its target.
type effect string

const (
	nodeDown     effect = "node down"     // connections are refused
	nodeStuck    effect = "node stuck"    // paused or partitioned: requests may hang
	clientPaused effect = "client paused" // all clients of one SDK
	clientsCut   effect = "clients cut"
)

type faultEntry struct {
	judge.Span
	Effect effect
	Node   int    // for the effects on nodes; gate.Any is all of them
	SDK    string // for clientPaused
}

// during records an entry for as long as do takes.
func (l *faultLog) during(e faultEntry, do func() error) error {
	defer l.begin(e)()
	return do()
}

// begin records an entry that lasts until end is called.
func (l *faultLog) begin(e faultEntry) (end func()) {
	e.Span = judge.Span{From: time.Now(), To: judge.Never}
	l.mu.Lock()
	defer l.mu.Unlock()
	i := len(l.entries)
	l.entries = append(l.entries, e)
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.entries[i].To = time.Now()
	}
}

func (l *faultLog) all() []faultEntry {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.entries)
}

func (l *faultLog) outages() (outages evidence.Outages) {
	for _, e := range l.all() {
		if e.Effect == nodeDown || e.Effect == nodeStuck {
			outages = append(outages, evidence.Outage{Span: e.Span, Node: e.Node, Restart: e.Effect == nodeDown})
		}
	}
	return outages
}

// spans returns when an effect lasted. sdk is empty except for clientPaused.
func (l *faultLog) spans(what effect, sdk string) (spans []judge.Span) {
	for _, e := range l.all() {
		if e.Effect == what && e.SDK == sdk {
			spans = append(spans, e.Span)
		}
	}
	return spans
}

// working reports whether the test is leaving a node alone now, or with gate.Any the cluster as a whole.
func (l *faultLog) working(node int) bool {
	return !slices.ContainsFunc(l.outages().Of(node), func(s judge.Span) bool { return s.To.Equal(judge.Never) })
}
