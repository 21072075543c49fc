// Package refusal responds to naming requests that a node does not serve, so that a refusal costs a client only
// what was refused. internal/grpcapi/DESIGN.md describes what each SDK does with each response.
//
// The package starts no goroutine, and no method waits.
package refusal

import (
	"hash/maphash"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Cause says what must happen before a refused request takes effect.
type Cause uint8

// The causes.
const (
	// Final needs another request: this one is invalid or exceeds a quota.
	Final Cause = iota
	// Denied needs a change of the accounts, and then a repeat.
	Denied
	// Overloaded needs free request memory, and then a repeat.
	Overloaded
	// Deferred needs nothing of the Go SDK. The node has noted the request, and carries it out or asks for it when it can.
	Deferred
)

// CodeTooLarge is the error code of a list that is too large to be sent.
const CodeTooLarge = 413

// Refusal is a request that is not served.
type Refusal struct {
	// Request is the type of the request.
	Request string
	Subject Subject
	Cause   Cause
	// EndsWithLogin marks a denial that needs only a new token.
	EndsWithLogin bool
	// Code and Text are the error that the client gets.
	Code int
	Text string
}

// Subject is what a request is about. It is zero if the request was not parsed.
type Subject struct {
	Service  registry.ServiceKey
	Clusters string
	// Subscribes is set for a request that begins a subscription.
	Subscribes bool
}

// id stands for a Subject, whose texts a client could make large.
type id uint64

var seed = maphash.MakeSeed()

func (s Subject) id() id { return id(maphash.Comparable(seed, s)) }

// repeatable reports whether the same request can succeed later without a change of the accounts.
func (r Refusal) repeatable() bool { return r.Cause == Overloaded || r.Cause == Deferred }

// wantsGoError reports whether an application that uses the Go SDK would gain from an ErrorResponse. It sees a typed
// failure of a write at least as `false`, and queries are only the SDK's own polls.
func (r Refusal) wantsGoError() bool {
	if r.Cause == Denied {
		return r.Subject.Subscribes || r.Request == message.TypeServiceList
	}
	return r.repeatable() && r.Request != message.TypeServiceQuery
}
