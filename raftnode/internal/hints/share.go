package hints

import (
	"context"
	"encoding/json"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// Topic is the question for another member's hints.
const Topic = "address hints"

const askEvery = 500 * time.Millisecond

// Peers asks the other members.
type Peers interface {
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
}

// shared is a hint with the age of its call, so that passing it on does not keep it alive.
type shared struct {
	Hint
	Age time.Duration
}

// Answer responds to Topic.
func (t *Table) Answer(context.Context, []byte) ([]byte, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	all := make(map[string]shared)
	for address, e := range t.entries {
		if e.usable() {
			all[address] = shared{e.last.Hint, time.Since(e.last.at)}
		}
	}
	return json.Marshal(all)
}

// Run asks the others for their hints after failed dials, until ctx ends. Two members that have both just moved
// cannot call each other, and without this they would have no majority when the third one stops.
func (t *Table) Run(ctx context.Context, peers Peers) {
	for clock.Sleep(ctx, askEvery) {
		missed := t.missed.Swap(false)
		if missed {
			t.ask(ctx, peers)
		}
	}
}

func (t *Table) ask(ctx context.Context, peers Peers) {
	asked := time.Now()
	for _, all := range gather.Others[map[string]shared](ctx, peers.QueryPeers, Topic, gather.Raw(""), askEvery) {
		for address, s := range all {
			if _, known := t.For(address); !known {
				t.note(address, call{s.Hint, asked.Add(-s.Age)})
			}
		}
	}
}
