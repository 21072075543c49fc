package apiv1

import "time"

// InstanceKey names an instance. Its fields are also the query parameters that select one.
type InstanceKey struct {
	ServiceKey
	Cluster string `json:"cluster"`
	IP      string `json:"ip"`
	Port    uint16 `json:"port"`
}

// InstanceSpec is the body of a registration.
type InstanceSpec struct {
	Ephemeral *bool             `json:"ephemeral,omitempty" doc:"True by default: the instance must send heartbeats."`
	Weight    *float64          `json:"weight,omitempty" minimum:"0" maximum:"10000" doc:"1 by default."`
	Enabled   *bool             `json:"enabled,omitempty" doc:"True by default."`
	Healthy   *bool             `json:"healthy,omitempty" doc:"True by default."`
	App       string            `json:"app,omitempty"`
	Metadata  map[string]string `json:"metadata,omitempty"`
}

// Values are the fields of an instance that an override can replace.
type Values struct {
	Weight   float64           `json:"weight"`
	Enabled  bool              `json:"enabled"`
	Metadata map[string]string `json:"metadata"`
}

// The values of Instance.Owner.
const (
	OwnerLease      = "lease"
	OwnerSession    = "session"
	OwnerPersistent = "persistent"
)

// Instance is a registered instance. Its embedded Values are those that consumers see.
type Instance struct {
	InstanceKey
	Values
	Healthy      bool      `json:"healthy"`
	Share        float64   `json:"share,omitempty" doc:"Its share of the weights of the service's available instances, from 0 to 1. Once the protect threshold is reached, unhealthy ones count too."`
	Ephemeral    bool      `json:"ephemeral"`
	App          string    `json:"app,omitempty"`
	Owner        string    `json:"owner" enum:"lease,session,persistent" doc:"What keeps it registered."`
	Client       string    `json:"client,omitempty" doc:"Id of the gRPC connection that owns it."`
	Origin       *Origin   `json:"origin,omitempty"`
	RegisteredAt time.Time `json:"registeredAt,omitzero"`
	Age          Duration  `json:"age,omitempty"`
	Lease        *Lease    `json:"lease,omitempty"`
	Probe        *Probe    `json:"probe,omitempty" doc:"Of a persistent instance; absent when it is not probed or the leader cannot be asked."`
	Edited       []string  `json:"edited,omitempty" doc:"Fields that were updated through the Nacos API."`
	Override     *Override `json:"override,omitempty"`
	Registered   *Values   `json:"registered,omitempty" doc:"The values without the override and standing drains; present with either. For an ephemeral instance they include updates through the Nacos API. For a persistent instance they exclude such updates, and are also present after one."`
	Revision     uint64    `json:"revision" doc:"For If-Match."`

	Application  string          `json:"application,omitempty" doc:"As /applications names it."`
	HeldBy       []StandingDrain `json:"heldBy,omitempty" doc:"The standing drains that keep it out of traffic."`
	BorrowedFrom string          `json:"borrowedFrom,omitempty" doc:"The source of an instance that comes from a fallback. Such an instance has only what consumers get."`
	Link         string          `json:"link,omitempty" doc:"The link that copies it from another cluster, which decides its health."`

	IgnoresWeight bool `json:"ignoresWeight,omitempty" doc:"Dubbo has registered it, so its weight and share say nothing about its calls."`
}

// Lease tells how an instance beats.
type Lease struct {
	Interval      Duration  `json:"interval"`
	BeatTimeout   Duration  `json:"beatTimeout" doc:"Silence after which the instance is unhealthy."`
	DeleteTimeout Duration  `json:"deleteTimeout" doc:"Silence after which the instance is evicted."`
	LastBeat      time.Time `json:"lastBeat,omitzero" doc:"Absent when the leader cannot be asked, or has had no heartbeat since it renewed all leases."`
	TimeLeft      *Duration `json:"timeLeft,omitempty" doc:"Until deleteTimeout passes; absent when the leader cannot be asked."`
}

// Probe is the leader's latest probe of a persistent instance.
type Probe struct {
	Type   string    `json:"type" example:"TCP"`
	Target string    `json:"target" doc:"host:port, and the path of an HTTP probe."`
	At     time.Time `json:"at,omitzero" doc:"Absent before this leader's first probe."`
	Error  string    `json:"error,omitempty" doc:"Why it failed; absent after a success."`
}

// Origin tells who sent a request.
type Origin struct {
	User    string `json:"user,omitempty"`
	Address string `json:"address,omitempty"`
	Agent   string `json:"agent,omitempty"`
}

// Beat is the answer to a beat.
type Beat struct {
	Interval Duration `json:"interval" doc:"When to send the next heartbeat."`
}

// OverrideValues are the values that an operator puts in place of the client's.
type OverrideValues struct {
	Weight   *float64          `json:"weight,omitempty" minimum:"0" maximum:"10000"`
	Enabled  *bool             `json:"enabled,omitempty"`
	Metadata map[string]string `json:"metadata,omitempty" doc:"Merged over the client's metadata."`
	Reason   string            `json:"reason,omitempty"`
	Until    time.Time         `json:"until,omitzero" doc:"When the override ends; never by default."`
}

// OverrideSpec is the body that sets an override.
type OverrideSpec struct {
	OverrideValues
	For Duration `json:"for,omitempty" doc:"Sets until to this long from now."`
}

// Override is an override in force.
type Override struct {
	InstanceKey
	OverrideValues
	Author   string    `json:"author,omitempty" doc:"The user or, without a login, the address."`
	Since    time.Time `json:"since,omitzero"`
	Drain    *Drain    `json:"drain,omitempty" doc:"Present for a drain, unless it was stored without terms of its own."`
	Revision uint64    `json:"revision" doc:"For If-Match."`
}
