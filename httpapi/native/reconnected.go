package native

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// connectionOverlap is how long a client may go on registering over its old connection after it has opened the next.
// It includes the difference between the clocks of two nodes.
const connectionOverlap = 10 * time.Second

// longestGrace is more than the time for which, with the default settings, an instance outlasts its connection.
const longestGrace = 5 * time.Minute

const notRegisteredAgain = " This address is connected, and has not registered again." +
	" If that lasts over a minute, look for a refusal in the application's log, and restart it; for Python, see docs/python.md."

// addReconnection says so if an instance has left with its connection, and its client seems to have a later one.
// That connection may be another tenant's, so only a caller who may list all clients learns of it.
func (a *API) addReconnection(c *rest.Call, answer *explain.Answer, q explain.Question) {
	if answer.Verdict != explain.Gone || q.IP == "" || !c.May(auth.Read, auth.Namespace(auth.Any)) {
		return
	}
	client, earliest := disconnectedClient(answer.Events)
	if client == nil || client.Addr == "" {
		return
	}
	for _, n := range a.Roster.Connections(c, report.ConnectionQuery{ClientIP: client.Addr}) {
		if a.maySucceed(n, client, earliest) {
			age := max(0, time.Since(n.Opened)).Round(time.Second)
			answer.Summary += notRegisteredAgain
			answer.Facts = append(answer.Facts, explain.Fact{Check: "connection", Detail: fmt.Sprintf(
				"%s (%s) has been connected to %s for %s without an instance; it may be another process on that host", client.Addr, client.Agent, n.Node, age)})
			return
		}
	}
}

// disconnectedClient returns the client whose connection's end was the newest removal, or nil if that had another cause.
// The time is the earliest at which it can have reconnected: after the registration, and within a grace of the removal.
func disconnectedClient(events []*timeline.Event) (*registry.Origin, time.Time) {
	last := slices.IndexFunc(events, func(e *timeline.Event) bool { return e.Kind.Removal() })
	if last < 0 || events[last].Kind != timeline.Disconnected {
		return nil, time.Time{}
	}
	left := events[last]
	earliest := left.Time - longestGrace.Milliseconds()
	for _, e := range events[last:] {
		if e.Kind == timeline.Registered && e.Address == left.Address {
			earliest = max(earliest, e.Time)
		}
	}
	return left.Origin, time.UnixMilli(earliest)
}

// maySucceed tells whether a connection can be the next one of a client. SDKs do not identify their process, so this
// only rules out the connections that must belong to its neighbours, or that cannot register.
func (a *API) maySucceed(n report.Connection, client *registry.Origin, earliest time.Time) bool {
	session, found := a.State.Session(n.ID)
	if found && len(session.Services) > 0 {
		return false
	}
	from := registry.Origin{Addr: n.ClientIP, Agent: n.Agent}.Clean()
	return from.Addr == client.Addr && from.Agent == client.Agent && (n.Module == "naming" || n.Module == "ai") &&
		n.Opened.Add(connectionOverlap).After(earliest)
}
