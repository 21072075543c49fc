// Package connstate is what package grpcapi keeps on a connection, so that it ends with the connection. It starts no goroutines.
package connstate

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/stamps"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// State belongs to one connection. It is safe for concurrent use.
type State struct {
	// Takeover is the connection's first, or nil.
	Takeover atomic.Pointer[Takeover]
	// InstancesStay is set at the connection's end if its client is expected to register through another.
	InstancesStay atomic.Bool
	// Deregistered is when the client asked to deregister an instance, in nanoseconds since 1970. It is 0 once it has registered one again.
	Deregistered atomic.Int64
	// Exited is set at the connection's end if its client has deregistered its last instance, and then hung up.
	Exited atomic.Bool
	// Arrival dates its lists.
	Arrival stamps.Arrival
	// Anonymous says that the connection has been served without a login.
	Anonymous atomic.Bool
	// Rehearsal stays empty if the client needs a login.
	Rehearsal mistakes.Rehearsal
	// Reads are those of configurations.
	Reads mistakes.Reads

	mu        sync.Mutex
	endpoints []Endpoint
}

// Takeover is a registration of an instance that the session From held.
type Takeover struct {
	Key  registry.InstanceKey
	From string
	At   time.Time
}

// Endpoint is one that the connection has registered for an MCP server. It is kept because a deregistration names no
// version, and the server may have changed or gone.
type Endpoint struct {
	Namespace, Name string
	Service         registry.ServiceKey
	Address         registry.Address
}

// AddEndpoint also drops those that e replaces: a connection has one address in each service, which servers may share.
func (s *State) AddEndpoint(e Endpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	replaced := func(old Endpoint) bool { return old == e || old.Service == e.Service && old.Address != e.Address }
	s.endpoints = append(slices.DeleteFunc(s.endpoints, replaced), e)
}

// RemoveEndpoint does nothing for an unknown one.
func (s *State) RemoveEndpoint(e Endpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endpoints = slices.DeleteFunc(s.endpoints, func(old Endpoint) bool { return old == e })
}

// Endpoints returns a copy.
func (s *State) Endpoints() []Endpoint {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.endpoints)
}
