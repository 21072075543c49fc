package gate

import "time"

// Side is who ended a connection.
type Side string

// Test is the gate itself, when it was told to cut.
const (
	Client Side = "client"
	Server Side = "server"
	Test   Side = "test"
)

// Link is one gRPC connection as the client's side of the network saw it.
type Link struct {
	Node   int
	Opened time.Time
	// Subscribed is when the first subscription was sent; zero if none was.
	Subscribed time.Time
	// Ended is the first sign of the end: the socket or the push stream closed, a GOAWAY, or a request
	// to reconnect. EndedBy is empty while the link is open.
	Ended         time.Time
	EndedBy       Side
	Sent          []Sent
	Subscriptions []Subscription
}

// Subscription is a subscription on the wire.
type Subscription struct {
	At      time.Time
	Service string
}

// Sent is a registration or deregistration on the wire, whether the application or the SDK made it.
type Sent struct {
	At       time.Time
	Register bool
	IP       string
	Metadata map[string]string
}
