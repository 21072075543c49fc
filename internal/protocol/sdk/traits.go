// Package sdk is the table of what each client library does with default settings, as far as a node cannot see that.
// Other packages ask for a trait, never for a name or version. It starts no goroutines.
package sdk

import "time"

// Traits describe some releases of one library. They are shared and never modified.
type Traits struct {
	// agent is the start of the name and version that the library gives. language is its name in metrics.
	agent, language string
	GRPC
	// KeepsOldList says that it acknowledges a list without instances, but goes on with the last one that had some.
	KeepsOldList bool
	// NeedsServing adds that it treats a list like an empty one unless an instance in it is healthy and has a weight above 0.
	NeedsServing bool
	// StartsFromDisk says that a new process may take a list from its disk cache, and then does not subscribe.
	StartsFromDisk bool
	// OmitsNamespace says that the connection of such a process does not tell which namespace it uses.
	OmitsNamespace bool
	// Poll is the interval of a client without pushes, 0 if the library has none.
	Poll time.Duration
	// Reconnect is how long it may need to replace a broken connection.
	Reconnect time.Duration
}

// GRPC is what a library does on a gRPC connection.
type GRPC struct {
	// Redo is the period of the timer from which it repeats registrations and subscriptions after a reconnect or a refusal.
	Redo time.Duration
	// SlowRedo says that the session TTL is too short for that timer, and that a move must be timed by it.
	SlowRedo bool
	// RedoesInRounds says that it has no timer. It repeats everything after a reconnect or an ErrorResponse, and otherwise nothing.
	RedoesInRounds bool
	// SeesTypedFailures says that it does not take a failure in a response of the request's own type for a success.
	SeesTypedFailures bool
	// KeepsReturnedList says that it stores the list in the response to a subscription, even after a reconnect.
	KeepsReturnedList bool
	// IgnoresMoves says that it cannot parse a request to move, and stays.
	IgnoresMoves bool
	// NeedsLiveTarget says that it moves only if a server is named, and tries that server for ever.
	NeedsLiveTarget bool
	// StaysWhenNotReady says that it leaves a node that does not serve only when that node closes the connection.
	StaysWhenNotReady bool
	// ConnectsTwice says that it reconnects twice at once after an outage, and closes or forgets one of the connections.
	ConnectsTwice bool
	// SkipsListenAfterRead says that it takes a configuration as watched once it has read a change, even if it has
	// reconnected between the listen and the read. It then misses further changes for five minutes.
	SkipsListenAfterRead bool
	// HasWorkers says that its applications often run several processes on one port, each with a connection.
	HasWorkers bool
	// ReplacesWithin is how soon after a reconnect it may close the new connection for yet another one; 0 if it never does.
	ReplacesWithin time.Duration
	// MaxMessage, unless 0, is the largest message that it accepts however it is configured.
	MaxMessage int
	// NoGzip says that it offers gzip, but cannot unpack every push.
	NoGzip bool
}
