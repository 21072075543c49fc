package consumers

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// A client's pauses between its attempts grow while its node is down, up to these lengths.
const (
	longestReconnectPause = 5 * time.Second
	longestPollPause      = time.Minute
)

// downtime is from when a node began to stop until it was ready again.
type downtime struct{ from, until int64 }

// due is when a consumer that knows no other node will have tried this one again.
func (d downtime) due(c *Consumer) int64 {
	pause := longestPollPause
	if c.Protocol == GRPC {
		pause = longestReconnectPause
	}
	return d.until + min(max(d.until-d.from, 0), int64(pause))
}

// Resume starts the time of all that Load has read anew, since their clients may have had no node since stopped.
// Three nodes that restart in turn can each do so for a Python client, which then delays waits by up to 270 s.
func (m *Memory) Resume(stopped time.Time) {
	d := downtime{stopped.UnixNano(), time.Now().UnixNano()}
	for _, table := range m.tables() {
		for i := range table.shards {
			table.shards[i].resume(d)
		}
	}
	m.watches.resume(d)
	m.closings.resume(d)
}

func (s *shard) resume(d downtime) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, entries := range s.services {
		for _, e := range entries {
			if e.loaded {
				e.seen = max(e.seen, d.until)
				e.Due = d.due(&e.Consumer)
			}
		}
	}
}

func (ws *watches) resume(d downtime) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.left {
		if w.loaded {
			w.seen = d.until
			w.Due = d.due(&w.Consumer)
		}
	}
}

// resume keeps even the exits, because each may stand for an earlier connection of its client.
func (cs *closings) resume(d downtime) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for i, one := range cs.list {
		if !one.loaded {
			continue
		}
		next := *one
		next.seen = d.until
		traits := sdk.Of(one.client.Agent)
		subscribedBy := max(one.client.Left, one.client.Due) + int64(traits.Reconnect+traits.Redo+redoMargin)
		if subscribedBy > d.from { // the stop may have interrupted its return
			next.client.Due = d.due(&one.client)
		}
		cs.list[i] = &next
	}
}

// mayStillRedo reports whether a subscriber of a restarted node has yet to have two turns to subscribe again.
// Python loses the first if a second reconnect cancels its call.
func (c *Consumer) mayStillRedo(now time.Time) bool {
	traits := sdk.Of(c.Agent)
	return c.Protocol == GRPC && age(c.Due, now) <= traits.Reconnect+2*traits.Redo+redoMargin
}
