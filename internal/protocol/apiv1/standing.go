package apiv1

import "time"

// DrainSelector names a standing drain. Its fields are also the query parameters that select one.
type DrainSelector struct {
	Namespace string   `json:"namespace"`
	Group     string   `json:"group,omitempty" doc:"Absent for all groups."`
	Service   string   `json:"service,omitempty" doc:"Absent for all services."`
	Select    []string `json:"select" doc:"The terms, canonical and sorted."`
}

// StandingDrain keeps the present and future instances that its selector matches out of traffic.
type StandingDrain struct {
	DrainSelector
	Name string `json:"name" doc:"The selector as one text, without the namespace."`
	Terms
	Since time.Time `json:"since,omitzero"`
	Tag   uint64    `json:"tag,omitempty" doc:"For If-Match."`
}

// CountedDrain is a standing drain with what it holds now, as far as the caller may read that.
type CountedDrain struct {
	StandingDrain
	Instances int `json:"instances" doc:"The matching instances that the caller may read."`
	Services  int `json:"services" doc:"Their services."`
}

// StandingDrainResult is the response to setting or ending a standing drain.
type StandingDrainResult struct {
	Result
	CountedDrain
	Outcome  string          `json:"outcome" enum:"drained,ended,not_drained" doc:"not_drained: there was no rule with this selector."`
	Disabled int             `json:"stillDisabled,omitempty" doc:"After an end: the matching instances that something else keeps out of traffic."`
	HeldBy   []StandingDrain `json:"heldBy,omitempty" doc:"The other standing drains that exclude some of those."`
}

// StandingDrainPlan is what setting or ending a standing drain would do. It lists the shares of at most 1,000 instances.
type StandingDrainPlan struct {
	DrainPlan
	Matched   int             `json:"matched" doc:"The instances that the selector matches now."`
	Present   *StandingDrain  `json:"present,omitempty" doc:"The rule that this selector has already."`
	Unmatched []UnmatchedTerm `json:"unmatched,omitempty" doc:"Terms that may be mistyped."`
	Partial   bool            `json:"partial,omitempty" doc:"It also matches instances that the caller may not read."`
	Escapes   string          `json:"escapes,omitempty" doc:"Why a provider that it matches would still get calls."`
	ReadOnly  bool            `json:"readOnly,omitempty" doc:"The caller may not make this change."`
}

// EscapesDrain ends the failure of a wait whose standing drain is in force, but misses a part of a provider.
const EscapesDrain = " goes on serving, because the rule holds its Dubbo interfaces but not its application: " +
	"name no service, and select by network or by a label from -Ddubbo.labels=KEY=VALUE"

// UnmatchedTerm names a value that no covered instance has.
type UnmatchedTerm struct {
	Term  string   `json:"term" doc:"Without its negation."`
	Found []string `json:"found,omitempty" doc:"Some of the values that instances have in that field."`
}

// SelectorQuery is a DrainSelector as a request gives it.
type SelectorQuery struct {
	Namespace string   `query:"namespace" default:"public"`
	Group     string   `query:"group" doc:"All by default, or DEFAULT_GROUP with a service."`
	Service   string   `query:"service" doc:"NAME or GROUP@@NAME; all by default."`
	Select    []string `query:"select,explode" required:"true" minItems:"1" maxItems:"16" example:"metadata.zone=a" doc:"network=CIDR, cluster=NAME or metadata.KEY=VALUE, each also with !=; or all. Repeat it: all terms must match, but values of one field are alternatives."`
}
