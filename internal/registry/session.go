package registry

import (
	"slices"
	"strings"
)

// Session is the replicated record of one client connection that publishes instances over
// gRPC. It is made by the connection's first publish, never by connecting, and owns what it
// published until somebody else publishes the same key. It is immutable once published.
type Session struct {
	SessionInfo
	// Created is the position of its first publish.
	Created Position
	// Published is the index of its last publish: a close that names an older one is late
	// and harms nobody.
	Published uint64
	// Sequence is the highest sequence number of its publishes.
	Sequence uint64
	// Services are the sets that it publishes, sorted by service, none of them empty. A key
	// stays in its set while another owner covers it.
	Services []Publication
}

// SessionInfo is what a node says of a connection when it publishes.
type SessionInfo struct {
	// ID is the connection id, made by the node that holds the connection and never used
	// again.
	ID string
	// Node holds the connection; Epoch is of that node's start: milliseconds since 1970,
	// never the same twice.
	Node  string
	Epoch uint64
	// ClientIP, App and Agent are what the client says of itself. They grant no permission, but
	// they tell which sessions may be of one client (see Challenge) and how long it takes to reconnect.
	ClientIP string
	App      string
	Agent    string
}

// Publication is the set of instances that a session publishes in one service, sorted by
// address.
type Publication struct {
	Service   ServiceKey
	Addresses []Address
}

// Publication is the set of a service, nil when the session publishes nothing there.
func (s *Session) Publication(k ServiceKey) []Address {
	i, found := slices.BinarySearchFunc(s.Services, k, func(p Publication, k ServiceKey) int { return p.Service.Compare(k) })
	if !found {
		return nil
	}
	return s.Services[i].Addresses
}

// SessionRef names a session as it was after its last publish.
type SessionRef struct {
	ID        string
	Published uint64
}

// SessionNode is one start of a node that holds sessions, and how many.
type SessionNode struct {
	Node     string
	Epoch    uint64
	Sessions int
}

// Limits of what one session publishes and says of itself.
const (
	// MaxSessionText bounds connection id, client address, application and agent, in bytes.
	MaxSessionText = 256
	// MaxPublish is the number of instances that one publish may hold; its bytes are bounded
	// by the log entry as well.
	MaxPublish = 10_000
	// MaxSessionServices is the number of services in which one session publishes.
	MaxSessionServices = 10_000
	// MaxCovered is how many owners wait behind the one of a key that several publish.
	// Nodes keep any further registrations and publish them again. So if the owner and all who wait end at once,
	// the address is unlisted for up to a second. If they deregistered, it returns without its override.
	MaxCovered = 8
	// MaxSessionClose is the number of sessions that one command closes.
	MaxSessionClose = 500
	// SessionTombstone is for how long, in milliseconds by the entries' time, a closed session
	// may not publish again: longer than any publish can be on its way.
	SessionTombstone = 60_000
)

// SessionObserver is told, inside Apply and in log order, of what happened to sessions
// without the node that holds them: so that it ends the connection, or forgets the
// instance instead of publishing it again. Its methods run under the state's lock: they
// must not block and must not call back.
type SessionObserver interface {
	// SessionClosed reports that a session was closed by the leader, or because its node
	// runs under another epoch, or that the leader ended one of its claims as abandoned.
	SessionClosed(id string)
	// SessionLost reports that somebody else has deregistered an instance of a session.
	SessionLost(id string, key InstanceKey)
	// SessionDisplaced reports that a session's claim has made room for MaxCovered newer ones.
	SessionDisplaced(id string, key InstanceKey)
	// SessionsReset reports that all state was replaced by a snapshot: whatever was not told
	// is to be found by comparing with the state.
	SessionsReset()
}

// ValidateSession checks what a node says of a connection. The error is an ErrInvalid that
// names field and value.
func ValidateSession(i SessionInfo) error {
	for _, text := range []struct {
		field, value string
		needed       bool
	}{
		{"connectionId", i.ID, true}, {"node", i.Node, true}, {"clientIp", i.ClientIP, false},
		{"app", i.App, false}, {"agent", i.Agent, false},
	} {
		switch {
		case text.needed && text.value == "":
			return Invalid(text.field, "", "must not be empty")
		case len(text.value) > MaxSessionText:
			return TooLong(text.field, text.value, MaxSessionText)
		case !Plain(text.value):
			return Invalid(text.field, text.value, "holds control characters or is not UTF-8")
		}
	}
	if i.Epoch == 0 {
		return Invalid("epoch", "0", "must be the time of the node's start")
	}
	return nil
}

// Origin says who sent a request. It is shown to operators and never decides anything.
type Origin struct {
	// User is the authenticated account, empty without authentication.
	User string
	// Addr is the caller's IP address, Agent the client's name and version as it gives them.
	Addr  string
	Agent string
}

// MaxOriginText bounds each text of an Origin, in bytes.
const MaxOriginText = maxShownValue

// Origin is the client of a session.
func (i SessionInfo) Origin() Origin { return Origin{Addr: i.ClientIP, Agent: i.Agent} }

// Clean is the origin with each text cut to MaxOriginText and safe to print on a terminal.
// An odd User-Agent must not fail a registration, so nothing is refused.
func (o Origin) Clean() Origin {
	return Origin{User: printable(o.User), Addr: printable(o.Addr), Agent: printable(o.Agent)}
}

// CleanReason is a reason as the timeline keeps it: valid UTF-8 in one line, and no longer than that of an override.
func CleanReason(s string) string {
	if len(s) > MaxOverrideReason {
		s = strings.ToValidUTF8(s[:MaxOverrideReason-len("...")], "") + "..."
	}
	return withoutControls(strings.ToValidUTF8(s, "?"))
}

func printable(s string) string {
	plain := len(s) <= MaxOriginText
	for i := 0; plain && i < len(s); i++ {
		plain = s[i] >= ' ' && s[i] < 0x7f
	}
	if plain {
		return s
	}
	return withoutControls(shorten(s))
}

func withoutControls(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r >= 0x7f && r <= 0x9f { // the C0 and C1 control characters
			return '?'
		}
		return r
	}, s)
}
