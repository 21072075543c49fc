package consumers

import (
	"cmp"
	"slices"
	"time"
)

const (
	// overlap is how long before its old connection ends a client may have opened the new one. It also covers the nodes' clocks.
	overlap = 2 * time.Second
	// redoMargin is added to an SDK's redo period, for the call itself and the push that follows.
	redoMargin = 2 * time.Second
)

// Sign is something that a client did, apart from any service: it opened a connection, or it deregistered.
type Sign struct {
	Process
	App        string `json:",omitempty"`
	Connection string `json:",omitempty"`
	At         int64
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
}

// Add takes over the evidence of a node.
func (e *Evidence) Add(node string, more Evidence) {
	e.Closed, e.Denied = append(e.Closed, At(node, more.Closed)...), append(e.Denied, At(node, more.Denied)...)
	e.Connections, e.Deregistrations = append(e.Connections, more.Connections...), append(e.Deregistrations, more.Deregistrations...)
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
	case c.Protocol == GRPC && !c.Closed && c.Heard != 0 && (c.Left != 0 || c.Silent(now)):
		return min(c.Heard, cmp.Or(c.Left, c.Heard)) - int64(overlap)
	case c.Left != 0:
		return c.Left - int64(overlap)
	}
	return 0
}

// Absences explains consumers that have stopped responding. It is not safe for concurrent use.
type Absences struct {
	now             time.Time
	connections     map[Process][]Sign // the oldest first
	deregistrations map[Process][]Sign
	open            map[string]bool
	subscribed      map[use]bool // false while it is unconfirmed
	taken           map[use]bool
}

// use is a connection's subscription, which it may not have made yet.
type use struct {
	connection string
	Subject
}

// NewAbsences indexes the evidence. reports must have all subscriptions that its connections have of the services in question.
func NewAbsences(reports []Consumer, e Evidence, now time.Time) *Absences {
	a := &Absences{now, map[Process][]Sign{}, map[Process][]Sign{}, map[string]bool{}, map[use]bool{}, map[use]bool{}}
	for _, s := range e.Deregistrations {
		a.deregistrations[s.Process] = append(a.deregistrations[s.Process], s)
	}
	for _, s := range e.Connections {
		a.connections[s.Process], a.open[s.Connection] = append(a.connections[s.Process], s), true
	}
	for _, c := range e.Closed {
		if _, known := a.open[c.Connection]; !known {
			p := c.Process()
			a.connections[p] = append(a.connections[p], Sign{p, c.App, c.Connection, c.Opened})
		}
		a.open[c.Connection] = false
	}
	for _, signs := range a.connections {
		slices.SortFunc(signs, func(a, b Sign) int { return cmp.Compare(a.At, b.At) })
	}
	for _, c := range reports {
		if a.open[c.Connection] {
			a.subscribed[use{c.Connection, Subject{c.Service, c.Clusters}}] = !c.Unconfirmed
		}
	}
	return a
}

// Deregistered reports whether a poller's client has deregistered, and it has missed two polls since.
func (a *Absences) Deregistered(c *Consumer) bool {
	return c.mayHaveExited(a.now) && slices.ContainsFunc(a.deregistrations[c.Process()], c.endedWith)
}

// Return is what has followed the end of a client's connection.
type Return int

// The outcomes.
const (
	// NoReturn: no connection is known that still has to subscribe.
	NoReturn Return = iota
	// Returning: the client seems to be connected again, and its SDK has yet to subscribe.
	Returning
	// Unsubscribed: it seems to be connected again, but has let its SDK's redo period pass.
	Unsubscribed
)

// Return looks for the new connection of an absent gRPC consumer. Nothing links a client's connections, so that may be
// the next one with the same address, SDK and application, or any that was opened at about the same time. A connection
// stands for one consumer of a service, so ask once for each.
func (a *Absences) Return(c *Consumer) Return {
	since := c.EvidenceSince(a.now)
	if c.Protocol != GRPC || since == 0 || c.Why == Refused {
		return NoReturn
	}
	sdk, signs, first, outcome := SDKOf(c.Agent), a.connections[c.Process()], int64(0), NoReturn
	from, _ := slices.BinarySearchFunc(signs, since, func(s Sign, at int64) int { return cmp.Compare(s.At, at) })
	for _, s := range signs[from:] {
		if first != 0 && time.Duration(s.At-first) > sdk.Reconnect {
			break
		}
		if s.Connection == c.Connection || !s.fits(c) {
			continue
		}
		if first == 0 && s.At >= cmp.Or(c.Left, c.Heard) {
			first = s.At
		}
		candidate := use{s.Connection, Subject{c.Service, c.Clusters}}
		confirmed, subscribed := a.subscribed[candidate]
		switch {
		case !a.open[s.Connection], confirmed, a.taken[candidate]:
		case subscribed, age(s.At, a.now) <= sdk.Redo+redoMargin:
			a.taken[candidate] = true
			return Returning
		default:
			outcome = Unsubscribed
		}
	}
	return outcome
}

// MayReconnect reports whether a connection was closed so lately that its client may not have opened the next one yet.
func (c *Consumer) MayReconnect(now time.Time) bool {
	return c.Closed && age(c.Left, now) < SDKOf(c.Agent).Reconnect
}

// Present merges reports into the consumers that still run, as far as the evidence tells.
func Present(reports []Consumer, e Evidence, now time.Time) (present []Consumer) {
	absences := NewAbsences(reports, e, now)
	for _, c := range Merge(reports, e) {
		switch {
		case c.Replaced, c.OnlyDenied:
			continue
		case c.Why != Denied && absences.Return(&c) == Returning:
			c.Why = Resubscribing
		case c.Closed:
			continue
		}
		present = append(present, c)
	}
	return present
}
