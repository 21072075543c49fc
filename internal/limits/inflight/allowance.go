// Package inflight bounds the memory that clients make a node hold outside the replicated state. Work
// reserves what it will take before it takes it, and every protocol reserves from the same Allowance.
// The package starts no goroutines.
package inflight

// Free is how many bytes one connection may hold of each pool without being counted. Heartbeats, health
// checks, small registrations and small reads stay below it, so they are never refused.
const Free = 64 << 10

// The names of the pools, in messages and metrics.
const (
	requests      = "request"
	subscriptions = "subscription"
)

// Allowance is all that clients may make a node hold. The zero value has no limits.
type Allowance struct {
	// Requests holds what passes: bodies, messages, their parsed forms and unsent responses.
	Requests *Pool
	// Subscriptions holds what stays until its client ends it: listeners, subscriptions and fuzzy watches.
	// It is separate so that a flood of requests cannot keep a client from listening.
	Subscriptions *Pool
}

// New makes an allowance whose pools have these limits in bytes.
func New(requestBytes, subscriptionBytes int64) Allowance {
	return Allowance{newPool(requests, requestBytes), newPool(subscriptions, subscriptionBytes)}
}

// Client is whose reservations count together. The zero value is the node itself, for memory that many
// clients share.
type Client struct {
	// User is empty until the caller is authenticated.
	User string
	// Addr is an IP address without a port.
	Addr string
	// Stranger marks a caller who must be authenticated and is not yet. It gets less.
	Stranger bool
}
