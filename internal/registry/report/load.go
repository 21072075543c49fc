package report

import "time"

// Load counts the gRPC connections of one node.
type Load struct {
	Connections int
	// Leaving are those of them whose clients were asked to move a moment ago.
	Leaving int
	// Accepting tells that the node takes new connections.
	Accepting bool
	// Room is the subscription memory that a new client could have, in bytes. Short counts the clients that were
	// refused subscriptions for lack of it, and could move now.
	Room  int64
	Short int
}

// Shed tells a node to ask gRPC clients to move until Keep connections stay. Repeating it does
// not ask more of them.
type Shed struct {
	Keep int
	// Limit bounds how many clients are asked now, MinAge spares younger connections.
	Limit  int
	MinAge time.Duration
	// Force closes the connections of clients that cannot be asked or have ignored the request.
	Force bool
	To    Destination
	// Room, unless 0, selects other clients: those that Load.Short counts, as far as their subscriptions fit into so
	// many bytes. Only Limit and To apply then.
	Room int64
}

// Destination is where a client is asked to move. The zero value leaves that to the client.
type Destination struct {
	// Host and Port are the HTTP address of a server.
	Host, Port string
	// Up tells that it is the advertised address of a member that is up.
	Up bool
}
