package apiv1

import "time"

// Drain marks an override's enabled=false as a drain. The override's reason, author and until are then the drain's.
type Drain struct {
	Host bool `json:"host,omitempty" doc:"It was drained together with all instances at its address."`
	// Rest belongs to the weight and metadata.
	Rest *Terms `json:"rest,omitempty" doc:"The terms of the override's weight and metadata, which return when the drain ends."`
}

// Terms say who has overridden some values, why and for how long.
type Terms struct {
	Reason string    `json:"reason,omitempty"`
	Author string    `json:"author,omitempty"`
	Until  time.Time `json:"until,omitzero"`
}

// DrainSpec is the body that drains an instance.
type DrainSpec struct {
	Reason string    `json:"reason,omitempty"`
	Until  time.Time `json:"until,omitzero" doc:"When the drain ends; never by default."`
	For    Duration  `json:"for,omitempty" doc:"Sets until to this long from now."`
}

// The values of DrainResult.Outcome.
const (
	Drained        = "drained"
	AlreadyDrained = "already_drained"
	DrainEnded     = "ended"
	DrainKept      = "kept"
	NotDrained     = "not_drained"
)

// DrainResult is the response to a drain or its undo.
type DrainResult struct {
	Result
	Outcome  string    `json:"outcome" enum:"drained,already_drained,ended,kept,not_drained" doc:"kept: a host's undo has left a separate drain."`
	Override *Override `json:"override,omitempty" doc:"What is in force now."`
}

// DrainPlan is what a drain, or any other change of lists, would do.
type DrainPlan struct {
	Services   []ServicePlan `json:"services"`
	Incomplete []string      `json:"incomplete,omitempty" doc:"Why there may be more consumers."`
	ListSwitches
	Judgement
}

// ServicePlan is the part of a DrainPlan for one service. A serving instance is healthy and enabled, and has a weight above 0.
type ServicePlan struct {
	ServiceKey
	Serving   int             `json:"serving"`
	Remaining int             `json:"remaining" doc:"The available instances afterwards."`
	Consumers int             `json:"consumers" doc:"Including those of services that fall back to it."`
	Instances []InstanceShare `json:"instances" doc:"The selected ones, then up to 100 others."`

	FallsBackTo string `json:"fallsBackTo,omitempty" doc:"The source whose instances its consumers get afterwards."`
	Stale       bool   `json:"stale,omitempty" doc:"That source is a stale mirror, whose instances may be gone."`
	Protected   bool   `json:"protected,omitempty" doc:"Afterwards the protect threshold is reached, so that unhealthy instances get calls too."`
}

// InstanceShare is an instance's share of the weights of the instances that get its service's calls, from 0 to 1.
type InstanceShare struct {
	Cluster  string  `json:"cluster"`
	IP       string  `json:"ip"`
	Port     uint16  `json:"port"`
	Selected bool    `json:"selected,omitempty"`
	Before   float64 `json:"before"`
	After    float64 `json:"after"`

	IgnoresWeight bool `json:"ignoresWeight,omitempty" doc:"Dubbo has registered it, so its share of the weights says nothing about its calls."`
}

// HostDrainResult is the response to the drain of a host, or to its end.
type HostDrainResult struct {
	Result
	Items []HostDrainItem `json:"items" doc:"The instances at the address, sorted. After an end, also the drains whose instances are absent."`
}

// HostDrainItem is what the drain of a host, or its end, has done to one instance.
type HostDrainItem struct {
	InstanceKey
	Outcome  string    `json:"outcome" enum:"drained,already_drained,ended,kept,not_drained" doc:"kept: somebody has drained it separately, and that stays."`
	Changed  bool      `json:"changed"`
	Override *Override `json:"override,omitempty" doc:"With already_drained and kept, the drain that is in force."`
	Disabled string    `json:"disabled,omitempty" doc:"After an end, why consumers still do not get the instance."`
}
