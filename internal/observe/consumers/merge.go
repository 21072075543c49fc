package consumers

import (
	"cmp"
	"net/netip"
	"slices"
	"time"
)

// Merge makes one consumer of what several nodes report about it, in no order. It relies on the nodes' clocks
// to say which of two events came last.
func Merge(reports []Consumer, e Evidence) (merged []Consumer) {
	if len(e.Closed) > 0 {
		reports = slices.Concat(reports, e.Closed)
	}
	merged = slices.Grow(merged, len(reports))
	pollers, clients := map[Identity][]Consumer{}, map[Identity][]Consumer{}
	anyLeft := slices.ContainsFunc(reports, func(c Consumer) bool { return c.Left != 0 })
	for _, c := range reports {
		switch id := c.Identity; {
		case c.polls():
			pollers[id] = append(pollers[id], c)
		case anyLeft:
			clients[c.kin()] = append(clients[c.kin()], c)
		default:
			merged = append(merged, c)
		}
	}
	lapsed := map[Identity][]int64{}
	for _, p := range e.Lapsed {
		lapsed[p.Identity] = append(lapsed[p.Identity], p.Requests.times()...)
	}
	for id, same := range pollers {
		merged = append(merged, lastRead(same, lapsed[id], e.Forgotten))
	}
	merged = slices.DeleteFunc(merged, func(c Consumer) bool { return c.polls() && pollsEnded(pollers[c.Identity]) })
	for _, alike := range clients {
		merged = append(merged, markReplaced(alike, expectedFirst)...)
	}
	return withDenials(merged, e.Denied)
}

// kin is the same for the consumers that can stand for each other. A client that reports its address may come through any
// trusted proxy. Elsewhere that address is not enough: containers on different hosts often report the same.
func (c *Consumer) kin() Identity {
	id := c.Identity
	id.Connection = ""
	id.Addr = netip.AddrPortFrom(id.Addr.Addr(), 0)
	if c.Proxied && id.ClientIP != "" {
		id.Addr = netip.AddrPort{}
	}
	return id
}

// lastRead is a poller with the list that it took last. Java 1.x and Node.js discard the response to a poll if a
// push has come since the poll before. A push that only repeats their list does not have that effect, so an older response counts.
func lastRead(reports []Consumer, lapsed []int64, forgotten int64) Consumer {
	c := slices.MaxFunc(reports, func(a, b Consumer) int { return cmp.Compare(a.Holds.At, b.Holds.At) })
	for _, other := range reports {
		if other.Holds.At < c.Holds.At {
			c.Polled = max(c.Polled, other.Holds.At)
		}
		if other.Pushed.At > c.Pushed.At {
			c.Pushed = other.Pushed
		}
		if other.Why == Refused && other.Heard > c.Holds.At {
			c.Why = Refused
		}
		c.Heard, c.Native = max(c.Heard, other.Heard), c.Native || other.Native
		c.First = min(c.First, other.First)
	}
	c.Requests = joinRequests(reports, lapsed, forgotten)
	switch {
	case c.Pushed.At <= c.Polled:
	case c.Pushed.At >= c.Holds.At || c.Pushed.Revision <= c.Holds.Revision:
		c.Holds = c.Pushed
	case c.Holds.Revision == 0: // that node lacked the service, which is either the older state or the newer
		c.Holds.List = List{}
	}
	return c
}

// pollsEnded reports whether a poller has become a subscriber, and has not polled since.
func pollsEnded(reports []Consumer) bool {
	return slices.MaxFunc(reports, func(a, b Consumer) int { return cmp.Compare(a.Requests[0], b.Requests[0]) }).PollsEnded
}

// opening is when and where a connection began.
type opening struct {
	at      int64
	node    string
	session uint64
}

func (o opening) compare(at int64) int { return cmp.Compare(o.at, at) }

// beside reports whether the connection was there already when its node sent a consumer away to restart, and so is
// that of another process. Another node's clock is too inexact to tell.
func (o opening) beside(c *Consumer) bool {
	return c.Due != 0 && !c.Closed && o.node == c.Node && o.at < c.Left
}

// precedes reports whether the connection is the first of a consumer's own session, whatever the nodes' clocks say.
func (o opening) precedes(c *Consumer) bool { return o.session != 0 && o.session == c.Dial.Session }

// markReplaced marks the consumers that have left and come back. Nothing links the connections of a Nacos SDK, so each
// one that began afterwards, with the same addresses, application and SDK, stands for one of them. Those with a lower turn
// choose first.
func markReplaced(alike []Consumer, turn func(*Consumer) int) []Consumer {
	connected := map[string]bool{}
	for _, c := range alike {
		connected[c.Connection] = connected[c.Connection] || c.Left == 0
	}
	alike = slices.DeleteFunc(alike, func(c Consumer) bool { return c.Left != 0 && c.Connection != "" && connected[c.Connection] })
	opened := markSucceeded(alike)
	slices.SortFunc(opened, func(a, b opening) int { return a.compare(b.at) })
	slices.SortFunc(alike, func(a, b Consumer) int {
		return cmp.Or(cmp.Compare(turn(&a), turn(&b)), cmp.Compare(a.Left, b.Left))
	})
	for i := range alike {
		c := &alike[i]
		if c.Left == 0 || c.Replaced {
			continue
		}
		next, _ := slices.BinarySearchFunc(opened, c.SuccessorFrom(), opening.compare)
		for next < len(opened) && (opened[next].beside(c) || opened[next].precedes(c)) {
			next++
		}
		if next < len(opened) {
			opened = slices.Delete(opened, next, next+1)
			c.Replaced = true
		}
	}
	return alike
}

// expectedFirst lets the consumers that are expected back choose before those that seem to have exited.
func expectedFirst(c *Consumer) int {
	if c.Closed {
		return 1
	}
	return 0
}

// shortestTimeout is the least time for which an SDK waits for a response before it leaves a silent connection.
const shortestTimeout = 3 * time.Second

// SuccessorFrom is the earliest time at which a connection that stands for this ended one can have begun. SDKs open the new
// connection first, and behind a silent link a node learns much later that the old one has ended.
func (c *Consumer) SuccessorFrom() int64 {
	from := c.Left
	if !c.polls() && c.Why == Disconnected && c.Heard != 0 {
		gaveUp := min(c.Heard+int64(shortestTimeout), c.Left-int64(overlap)) // what began sooner is another process
		from = min(from, max(c.Heard+1, gaveUp))
	}
	return max(from, c.Opened+1, c.Sought+1)
}

// markSucceeded marks the connections that have ended and have a later one in their session, and returns the openings of
// those that follow none. rollcall's client keeps its old connection until its instances have moved, which during an
// election takes longer than overlap.
func markSucceeded(alike []Consumer) (opened []opening) {
	first, last := map[uint64]uint64{}, map[uint64]uint64{}
	for _, c := range alike {
		if d := c.Dial; d.Session != 0 {
			first[d.Session] = min(d.Number, cmp.Or(first[d.Session], d.Number))
			last[d.Session] = max(d.Number, last[d.Session])
		}
	}
	for i, c := range alike {
		alike[i].Replaced = c.Left != 0 && c.Dial.Number < last[c.Dial.Session]
		if c.Dial.Number == first[c.Dial.Session] {
			opened = append(opened, opening{c.Opened, c.Node, c.Dial.Session})
		}
	}
	return opened
}
