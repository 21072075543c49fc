package consumers

import (
	"cmp"
	"time"
)

// overlap is how long before it closes its old connection a client may have opened the new one.
const overlap = 2 * time.Second

// Sign is something that a client did, apart from any service: it opened a connection, or it deregistered.
type Sign struct {
	Process
	App        string `json:",omitempty"`
	Connection string `json:",omitempty"`
	At         int64
	// InUse says that the connection has a subscription or an instance, and is not in the middle of its calls.
	InUse bool `json:",omitempty"`
	// Heard is when the connection's node last heard of the client.
	Heard int64 `json:"-"`
}

// fits compares the applications, where both are known. Go and Python name theirs only in some requests.
func (s Sign) fits(c *Consumer) bool { return s.App == c.App || s.App == "" || c.App == "" }

// Evidence is what nodes know beside their consumers, to tell those that have gone from those that are coming back.
// It travels between nodes as JSON.
type Evidence struct {
	// Closed are the subscriptions of connections that ended at the client's side, and Denied those refused for their credentials.
	Closed []Consumer `json:",omitempty"`
	Denied []Consumer `json:",omitempty"`
	// Connections are open ones for naming. Both lists begin at a time that the question names; see EvidenceSince.
	Connections     []Sign `json:",omitempty"`
	Deregistrations []Sign `json:",omitempty"`
	// Forgotten is the time up to which nodes forget pollers.
	Forgotten int64 `json:",omitempty"`
	// Lapsed are the requests of the pollers that nodes have just forgotten.
	Lapsed []Polls `json:",omitempty"`
	// Vanished are the consumers that waits only name; see Memory.EachVanished.
	Vanished []Consumer `json:",omitempty"`
}

// Add takes over the evidence of a node.
func (e *Evidence) Add(node string, more Evidence) {
	e.Forgotten, e.Lapsed = max(e.Forgotten, more.Forgotten), append(e.Lapsed, more.Lapsed...)
	e.Closed, e.Denied = append(e.Closed, At(node, more.Closed)...), append(e.Denied, At(node, more.Denied)...)
	e.Connections, e.Deregistrations = append(e.Connections, more.Connections...), append(e.Deregistrations, more.Deregistrations...)
	e.Vanished = append(e.Vanished, At(node, more.Vanished)...)
}

// At sets the node of consumers, and returns them.
func At(node string, reports []Consumer) []Consumer {
	for i := range reports {
		reports[i].Node = node
	}
	return reports
}

// EvidenceSince is the time from which on connections and deregistrations can explain a consumer's absence. It is 0
// for one that is not absent.
func (c *Consumer) EvidenceSince(now time.Time) int64 {
	switch {
	case c.mayHaveExited(now):
		return c.Requests[0]
	case c.Closed && c.Protocol == GRPC:
		return max(c.Left-int64(overlap), c.Heard)
	case c.Protocol == GRPC && c.Heard != 0 && (c.Left != 0 || c.Silent(now)):
		return min(c.Heard, cmp.Or(c.Left, c.Heard))
	case c.Left != 0:
		return c.Left - int64(overlap)
	}
	return 0
}
