// Package judge compares what clients held with the calls that providers and operators made, by the rules in rules.go.
// The simulation and the fleet test share it. It is pure, and only a Probe comes from a server's own state.
package judge

import (
	"fmt"
	"maps"
	"time"
)

// VersionKey is the metadata entry that tells one registration of an instance from the next.
const VersionKey = "version"

// The limits of docs/instances.md.
const (
	// DeadHostLimit is how long the instances of a dead host may stay listed.
	DeadHostLimit = 30 * time.Second
	// OldClaimLimit is how long the claim that a client left on a lost node may outlast the client's next call.
	OldClaimLimit = 3 * time.Second
	// EditRetention is how long an edit outlasts the last claim.
	EditRetention = 60 * time.Second
)

// Op is what a call does to an instance.
type Op string

// Register and Deregister are calls of the provider's SDK, and Edit is an operator's v1 PUT.
// Drain and Undrain set and end an override, which outlasts everything but a deregistration.
// Hold and Release set and end a standing drain that matches the instance, except while that has an entry of the Hold's metadata.
// Die is no call: the provider's host stops responding and closes nothing.
const (
	Register   Op = "register"
	Deregister Op = "deregister"
	Edit       Op = "edit"
	Drain      Op = "drain"
	Undrain    Op = "undrain"
	Hold       Op = "hold"
	Release    Op = "release"
	Die        Op = "die"

	expire, lateDeregister Op = "expire", "late deregister" // see withLostEdits
	lapse                  Op = "leave out of a batch"      // see withUnseenOmissions
)

// Values are what a consumer sees of a listed instance.
type Values struct {
	Weight   float64
	Metadata map[string]string
}

func (v Values) String() string { return fmt.Sprintf("weight %g %v", v.Weight, v.Metadata) }

func (v Values) equal(o Values) bool {
	return v.Weight == o.Weight && maps.Equal(v.Metadata, o.Metadata)
}

// Change is the content of a call. An edit does not name its zero fields.
type Change struct {
	Op       Op
	Weight   float64           `json:",omitempty"`
	Metadata map[string]string `json:",omitempty"`
	Enabled  *bool             `json:",omitempty"`
	// Omitted is set for a Deregister that only leaves the instance out of a batch.
	Omitted bool `json:",omitempty"`
}

// Call is one attempt at a change. Its outcome is unknown unless it was acknowledged.
type Call struct {
	Change
	Span
	Acked bool
	Error string `json:",omitempty"`
	// GoneBy, if set, replaces DeadHostLimit for Die.
	GoneBy time.Time `json:",omitzero"`
}

// Reason is why no server could have kept a list right.
type Reason string

// The reasons. Cut is the test's own doing; the others are the SDK's.
const (
	Cut        Reason = "connection cut by the test"
	SelfClosed Reason = "client closed its own connection"
	LateRedo   Reason = "SDK repeated an outdated call"
	Rewound    Reason = "SDK replaced a list by an older one"
	Expired    Reason = "edit expired during an excused gap"
	Revived    Reason = "SDK sent heartbeats before it had registered"
)

// Excuse allows an instance to be absent during a span or, with a Version, to be listed as that
// registration described it.
type Excuse struct {
	Span
	Reason  Reason
	Version string `json:",omitempty"`
	// KeepsEdits is set if the absence ends no edit however long it lasts, as in a mirror.
	KeepsEdits bool `json:",omitempty"`
}

// Instance is the history of one address in one service.
type Instance struct {
	Service, IP, Provider string
	Cluster               string `json:",omitempty"`
	// Heartbeats is set for an HTTP provider. An edit then replaces the values until the next
	// registration; on a gRPC instance it overlays them until a deregistration.
	Heartbeats bool
	Calls      []Call // in order, never overlapping
	Excuses    []Excuse
}
