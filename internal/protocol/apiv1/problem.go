package apiv1

import "time"

// The kinds of a Problem, the most severe first.
const (
	ProblemDown        = "down"
	ProblemMisdirected = "misdirected"
	ProblemDegraded    = "degraded"
	ProblemBehind      = "behind"
	ProblemNoFailover  = "no_failover"
)

// ProblemMirror selects only Problems.Mirrors. No Problem has this kind.
const ProblemMirror = "mirror"

// ProblemProtection selects only Problems.Protection. No Problem has this kind.
const ProblemProtection = "protection"

// ProblemKinds lists the kinds, the most severe first.
func ProblemKinds() []string {
	return []string{ProblemDown, ProblemMisdirected, ProblemDegraded, ProblemBehind, ProblemNoFailover}
}

// Problem is a service whose consumers are not served as they should be.
type Problem struct {
	Kind string `json:"kind" enum:"down,misdirected,degraded,behind,no_failover"`
	ServiceKey
	Cause    string    `json:"cause" doc:"down: unhealthy, expired, disconnected, deregistered, disabled, standing_drain, source_down, mirror_empty, borrowing_ended, restored or below_minimum. misdirected: near_miss, denied, refused or shared_address. degraded: failed or below_minimum. behind: as a subscriber's reason. no_failover: as in failover."`
	Since    time.Time `json:"since,omitzero" doc:"Absent if it is not known."`
	Clusters string    `json:"clusters,omitempty" doc:"The clusters that misdirected consumers ask for."`
	NearMiss *NearMiss `json:"nearMiss,omitempty" doc:"Where a service of that name, or of a similar one, has instances. It has no address."`
	Serving  int       `json:"serving" doc:"Instances that are healthy, enabled and have a weight."`
	Lost     int       `json:"lost,omitempty" doc:"Instances of a degraded service that have failed and have no replacement, or that it lacks to reach its minimum."`
	Summary  string    `json:"summary"`

	MinInstances *int           `json:"minInstances,omitempty" doc:"The service's minimum, if it has one."`
	Gaps         int            `json:"gaps,omitempty" doc:"How many outages add up to this problem, as in a crash loop. Between two of them, serving is above 0."`
	GapSeconds   int            `json:"gapSeconds,omitempty" doc:"Their total length."`
	Config       *ProblemConfig `json:"config,omitempty" doc:"A configuration of the service's application that changed just before it failed, if the caller may read it."`

	StandingDrain string `json:"standingDrain,omitempty" doc:"The names and reasons of the standing drains without which the service would not be down."`
	BorrowedFrom  string `json:"borrowedFrom,omitempty" doc:"The source whose instances the consumers get now."`

	Failover *Failover      `json:"failover,omitempty" doc:"Why it would not fail over to the other site, or while it is down, why it does not."`
	Shared   *SharedAddress `json:"shared,omitempty" doc:"For shared_address, the first such address."`

	Consumers        int              `json:"consumers" doc:"The clients that are affected."`
	Applications     []ApplicationRef `json:"applications" doc:"Their applications, those with the most clients first; at most 20."`
	MoreApplications int              `json:"moreApplications,omitempty" doc:"How many were left out; /graph has all that are not denied."`
}

// ProblemConfig is the version of a configuration that may have caused a problem.
type ProblemConfig struct {
	Namespace string    `json:"namespace"`
	Group     string    `json:"group"`
	DataID    string    `json:"dataId"`
	Revision  uint64    `json:"revision"`
	Time      time.Time `json:"time"`
	User      string    `json:"user,omitempty"`
}

// Doubts say why a view of the clients may lack some.
type Doubts struct {
	Unheard    []string `json:"unheard,omitempty" doc:"The members that did not report their clients."`
	Incomplete []string `json:"incomplete,omitempty" doc:"One sentence for each reason why something may be missing."`
}

// Problems is a page of problems, the most severe first.
type Problems struct {
	Page[Problem]
	Counts  map[string]int `json:"counts" doc:"The problems of each kind, on all pages."`
	Mirrors []Mirror       `json:"mirrors,omitempty" doc:"The mirrors that are not live, in the scope or among its fallbacks. They are on every page, and not in total or counts."`
	Doubts

	Protection Protection `json:"protection,omitempty" enum:"listeners,reads,import" doc:"What empty-cluster protection covers, as in /configs/hold. An import, a restore or DELETE /configs/hold ends it. It is on every page unless a service is named, and not in total or counts."`

	Mistakes *Mistakes `json:"mistakes,omitempty" doc:"The clients that were lately refused, or that give a namespace's name as an id. They are on every page, and not in total or counts."`
}

// The kinds of a WeakSpot.
const (
	WeakSingle     = "single_instance"
	WeakHost       = "one_host"
	WeakZone       = "one_zone"
	WeakSDK        = "old_sdk"
	WeakHeartbeats = "http_heartbeats"
)

// WeakSpot is a service that one failure takes down, or an application that learns of changes late.
type WeakSpot struct {
	Kind        string `json:"kind" enum:"single_instance,one_host,one_zone,old_sdk,http_heartbeats"`
	Namespace   string `json:"namespace"`
	Group       string `json:"group,omitempty"`
	Service     string `json:"service,omitempty"`
	Application string `json:"application,omitempty"`
	Detail      string `json:"detail" doc:"The address, host, zone or SDK."`
	Dependents  int    `json:"dependents" doc:"The applications that subscribe to the service."`
}

// WeakSpots is a page of weak spots, by kind, those with the most dependents first.
type WeakSpots struct {
	Page[WeakSpot]
	Doubts
}
