package fuzzy

import (
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

// Sender is a connection that watches. Send queues a message, whose done is called once,
// with whether the client acknowledged it; it does not block. False: the connection has
// ended, or too much waits, and done is not called.
type Sender interface {
	Send(build func(id string) *payload.Payload, done func(acked bool)) bool
	// Reserve and Unreserve draw on the node's subscription memory.
	Reserve(bytes int64) error
	Unreserve(bytes int64)
}

// watch is one pattern of one connection. The lock of Watches guards it.
type watch struct {
	pattern *pattern
	to      Sender
	// keys are the pattern's for services. A watch of configurations has its own: those that are readable.
	keys     *keySet
	readable func(config.Key) bool
	stage    stage
	// known is what the client knows to be there, by the names of messages.
	known    map[string]bool
	sending  int  // messages that are not acknowledged
	first    bool // the first list is being told
	initial  bool // the client asked for the first list
	misses   int
	reserved int64     // bytes of subscription memory
	at       time.Time // when to look at it, zero when nothing is to be done
}

// item is a service to tell of: that it is there, or that it went.
type item struct {
	key   string
	there bool
}

// missing is what the client does not know yet, in order. With too many matches nothing is
// told to be gone, since it may be among those left out.
func (w *watch) missing() []item {
	var items []item
	for _, key := range slices.Sorted(maps.Keys(w.keys.matched)) {
		if !w.known[key] {
			items = append(items, item{key, true})
		}
	}
	if w.keys.over {
		return items
	}
	for _, key := range slices.Sorted(maps.Keys(w.known)) {
		if !w.keys.matched[key] {
			items = append(items, item{key, false})
		}
	}
	return items
}

// messages are what tells the client of items: those that came, before the end of the first
// list, in batches; all others one by one. Java takes what went, told in a batch, for
// something that came.
func (w *watch) messages(d dialect, items []item) (out []outgoing) {
	var came []item
	for _, it := range items {
		if it.there && w.first {
			came = append(came, it)
			continue
		}
		out = append(out, outgoing{[]item{it}, func(id string) *payload.Payload { return d.change(id, it) }})
	}
	kind := message.SyncDiff
	if w.initial {
		kind = message.SyncInit
	}
	batches := slices.Collect(slices.Chunk(came, d.batchSize()))
	for i, batch := range batches {
		out = append(out, outgoing{batch, func(id string) *payload.Payload {
			return d.sync(id, kind, w.pattern.Text, batch, i+1, len(batches))
		}})
	}
	return out
}

// outgoing is a message and what it tells.
type outgoing struct {
	items []item
	build func(id string) *payload.Payload
}
