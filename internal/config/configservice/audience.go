package configservice

import (
	"context"
	"time"
)

// Audience is all that the members know of the clients of a key.
type Audience struct {
	// Watches include those that have ended lately. Pass them to Clients.
	Watches []Listening
	// Refused has each address once at which a client may not listen.
	Refused    []Listening
	Unanswered []string
	// Returning says that this node has just restarted, so that its clients may not be back yet.
	Returning bool
}

// Audience asks all members.
func (e Entry) Audience(ctx context.Context) (a Audience) {
	found, unanswered := e.gate.roster.Listeners(ctx, ListenerQuery{Key: e.key, Ended: true, Refused: true})
	a.Unanswered = unanswered
	a.Returning = e.gate.roster.RestartedWithin(comeBack)
	var refused []Listening
	youngest := map[host]time.Duration{}
	for _, l := range found {
		if l.Refusal != nil {
			refused = append(refused, l)
			continue
		}
		a.Watches = append(a.Watches, l)
		if age, known := youngest[l.host()]; l.Span != nil && (!known || l.Span.Began < age) {
			youngest[l.host()] = l.Span.Began
		}
	}
	named := map[host]bool{}
	for _, l := range refused {
		age, listened := youngest[l.host()]
		returned := listened && !l.Refusal.Connected && age <= l.Refusal.Ago
		if !returned && !named[l.host()] {
			named[l.host()] = true
			a.Refused = append(a.Refused, l)
		}
	}
	return a
}

// LostMembers is Roster.Lost.
func (e Entry) LostMembers(ctx context.Context) []string { return e.gate.roster.Lost(ctx) }
