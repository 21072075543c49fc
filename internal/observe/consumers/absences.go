package consumers

import (
	"cmp"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

const (
	// redoMargin is added to an SDK's redo period, for the call itself and the push that follows.
	redoMargin = 2 * time.Second
	// newProcess is the age from which a connection that came late, and is in use, is taken for that of another process.
	newProcess = 5 * time.Second
)

// Absences explains consumers that have stopped responding. It is not safe for concurrent use.
type Absences struct {
	now             time.Time
	reports         []Consumer
	evidence        Evidence
	deregistrations map[Process][]Sign

	// The rest is nil until a gRPC consumer is absent, which is rare.
	connections map[Process][]Sign // the oldest first
	open        map[string]bool
	subscribed  map[use]bool // false while it is unconfirmed
	successors  map[seeker]*successors
}

// use is a connection's subscription, which it may not have made yet.
type use struct {
	connection string
	Subject
}

// NewAbsences keeps its arguments, which must not change. reports must have all subscriptions that its connections have of the services in question.
func NewAbsences(reports []Consumer, e Evidence, now time.Time) *Absences {
	a := &Absences{now: now, reports: reports, evidence: e, deregistrations: map[Process][]Sign{}}
	for _, s := range e.Deregistrations {
		a.deregistrations[s.Process] = append(a.deregistrations[s.Process], s)
	}
	return a
}

func (a *Absences) indexConnections() {
	a.connections = map[Process][]Sign{}
	a.open = map[string]bool{}
	a.subscribed = map[use]bool{}
	a.successors = map[seeker]*successors{}
	for _, s := range a.evidence.Connections {
		a.connections[s.Process], a.open[s.Connection] = append(a.connections[s.Process], s), true
	}
	for _, c := range a.evidence.Closed {
		if c.Protocol != GRPC {
			continue
		}
		if _, known := a.open[c.Connection]; !known {
			p := c.Process()
			a.connections[p] = append(a.connections[p], Sign{Process: p, App: c.App, Connection: c.Connection, At: c.Opened})
		}
		a.open[c.Connection] = false
	}
	for _, signs := range a.connections {
		slices.SortFunc(signs, func(a, b Sign) int { return cmp.Compare(a.At, b.At) })
	}
	for _, c := range a.reports {
		if a.open[c.Connection] {
			a.subscribed[use{c.Connection, Subject{c.Service, c.Clusters}}] = !c.Unconfirmed
		}
	}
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
	next, left, reconnect := a.successorsOf(c), cmp.Or(c.Left, c.Heard), int64(sdk.Of(c.Agent).Reconnect)
	first := left
	if i, _ := slices.BinarySearch(next.all, max(left, c.Opened+1)); i < len(next.all) {
		first = next.all[i]
		next.all = slices.Delete(next.all, i, i+1) // another client of the host may take longer
	}
	since = max(since, c.Opened+1)
	if !c.Closed || c.Due != 0 { // nothing says that it has exited, so a late connection need not be that of a new process
		left = first
	}
	switch {
	case next.due.take(since, first+reconnect), next.inUse.take(since, left+reconnect):
		return Returning
	case next.inUse.take(since, first+reconnect), next.overdue.take(since, first+reconnect):
		return Unsubscribed
	}
	return NoReturn
}

// seeker is what the absent consumers have in common for which the same connections can stand.
type seeker struct {
	Process
	app string
	Subject
}

// successors are the connections that can stand for a seeker. The last three have those that are open and have not
// confirmed its list: within their redo period; within it, but in use for something else; and past it.
type successors struct{ all, due, inUse, overdue openings }

// openings are the times at which connections were opened, in order.
type openings []int64

// take removes the first within a span, and reports whether there was one.
func (o *openings) take(from, to int64) bool {
	i, _ := slices.BinarySearch(*o, from)
	if i == len(*o) || (*o)[i] > to {
		return false
	}
	*o = slices.Delete(*o, i, i+1)
	return true
}

func (a *Absences) successorsOf(c *Consumer) *successors {
	if a.successors == nil {
		a.indexConnections()
	}
	key := seeker{c.Process(), c.App, Subject{c.Service, c.Clusters}}
	if known := a.successors[key]; known != nil {
		return known
	}
	next, redo := new(successors), sdk.Of(c.Agent).Redo+redoMargin
	for _, s := range a.connections[key.Process] {
		if !s.fits(c) {
			continue
		}
		next.all = append(next.all, s.At)
		confirmed, subscribed := a.subscribed[use{s.Connection, key.Subject}]
		switch {
		case !a.open[s.Connection], confirmed:
		case !subscribed && age(s.At, a.now) > redo:
			next.overdue = append(next.overdue, s.At)
		case !subscribed && s.InUse && age(s.At, a.now) > newProcess:
			next.inUse = append(next.inUse, s.At)
		default:
			next.due = append(next.due, s.At)
		}
	}
	a.successors[key] = next
	return next
}

// MayReconnect reports whether a gRPC connection was closed so lately that its client may not have opened the next one yet.
func (c *Consumer) MayReconnect(now time.Time) bool {
	return c.Protocol == GRPC && c.Closed && age(max(c.Left, c.Due), now) < sdk.Of(c.Agent).Reconnect
}

// Present merges reports into the consumers that still run, as far as the evidence tells.
func Present(reports []Consumer, e Evidence, now time.Time) (present []Consumer) {
	absences := NewAbsences(reports, e, now)
	merged := Merge(reports, e)
	present = merged[:0]
	for _, c := range merged {
		switch {
		case c.OnlyDenied:
			continue
		case c.Why != Denied && absences.Return(&c) == Returning:
			c.Why = Resubscribing
		case c.Closed, c.Replaced:
			continue
		}
		present = append(present, c)
	}
	return present
}
