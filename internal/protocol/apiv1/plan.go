package apiv1

// The limits of a PlanRequest. MaxPlanChanges is that of any list in a body, so it also bounds Services.
const (
	MaxPlanChanges = 4096
	MaxPlanBytes   = 16 << 20
)

// PlanRequest asks what some writes would do, one after the other.
type PlanRequest struct {
	Changes  []PlannedChange `json:"changes" maxItems:"4096" doc:"In the order in which they would be made."`
	Services []ServiceKey    `json:"services,omitempty" maxItems:"4096" doc:"Judge these too, whether a change affects them or not."`
	Detail   bool            `json:"detail,omitempty" doc:"Fill services with shares, and count all consumers. Otherwise they are counted only for the services above, and for a list that gets worse, switches, or gains or loses a cluster."`
}

// PlannedChange is one write. It has exactly one of the fields besides Remove.
type PlannedChange struct {
	Override      *PlannedOverride `json:"override,omitempty"`
	Instance      *PlannedInstance `json:"instance,omitempty"`
	Minimum       *PlannedMinimum  `json:"minimum,omitempty"`
	StandingDrain *DrainSelector   `json:"standingDrain,omitempty"`
	Fallback      *PlannedFallback `json:"fallback,omitempty"`
	Remove        bool             `json:"remove,omitempty" doc:"Plan its removal. Only the fields that name it count then."`
}

// PlannedOverride replaces the override of an instance.
type PlannedOverride struct {
	InstanceKey
	OverrideValues
	EndsEdit bool `json:"endsEdit,omitempty" doc:"The instance's updates through the Nacos API are undone too."`
}

// PlannedInstance is a registration.
type PlannedInstance struct {
	InstanceKey
	InstanceSpec
}

// PlannedMinimum sets the minimum of a service.
type PlannedMinimum struct {
	ServiceKey
	ServiceMinimum
}

// PlannedFallback replaces the fallback of a namespace or group.
type PlannedFallback struct {
	Namespace string   `json:"namespace"`
	Group     string   `json:"group,omitempty"`
	Sources   []string `json:"sources,omitempty" maxItems:"64"`
}

// The verdicts of a ServiceVerdict, from the best to the worst.
const (
	VerdictServes        = "serves"
	VerdictFailover      = "failover"
	VerdictBelowMinimum  = "below_minimum"
	VerdictStaleFailover = "stale_failover"
	VerdictOutage        = "outage"
)

// Judgement is what a plan does to consumers.
type Judgement struct {
	Consent
	Verdicts []ServiceVerdict `json:"verdicts,omitzero" doc:"The result for each affected service that the caller may read, including those that fall back to one. Each is followed by its known cluster filters."`
	Unjudged []string         `json:"unjudged,omitempty" doc:"Why the result is unknown for further services, or for all."`
}

// ServiceVerdict is the verdict for the consumers of a service, or for those among them who ask for some clusters.
type ServiceVerdict struct {
	ServiceKey
	Clusters string `json:"clusters,omitempty" doc:"Comma-separated; absent for the whole service."`
	Verdict  string `json:"verdict" enum:"serves,failover,below_minimum,stale_failover,outage" doc:"With worse, the worst that any step causes. Otherwise the same as after."`
	Worse    bool   `json:"worse,omitempty" doc:"Some step leaves the consumers worse off than they are now."`
	Step     int    `json:"step,omitempty" doc:"With worse, the index of the change that causes the result, from 0."`
	Before   string `json:"before" enum:"serves,failover,below_minimum,stale_failover,outage"`
	After    string `json:"after" enum:"serves,failover,below_minimum,stale_failover,outage" doc:"After the last change."`

	Serving      int    `json:"serving" doc:"The available instances in the service's list for this result; 0 for an outage."`
	MinInstances int    `json:"minInstances,omitempty"`
	Source       string `json:"source,omitempty" doc:"Where the list comes from for this result. For a whole service's outage, that source has only addresses which the plan takes out."`
	LosesLast    bool   `json:"losesLast,omitempty" doc:"A step takes the last available instance of the service's own."`
	Repair       bool   `json:"repair,omitempty" doc:"With worse: the step only ends a drain, adds an instance or raises a minimum, so it is no stop."`
	Unused       bool   `json:"unused,omitempty" doc:"The consumers were counted: none is live, and none can be missing on a member or behind a link."`
	Consumers    int    `json:"consumers" doc:"The known ones, without those of services that fall back to this one."`
}
