package apiv1

import "time"

// Event is one entry of the timeline. Events about a whole service have no cluster, ip and port.
type Event struct {
	Seq   uint64    `json:"seq" doc:"Rises with each event; the same on all nodes."`
	Index uint64    `json:"index"`
	Time  time.Time `json:"time"`
	ServiceKey
	Cluster string   `json:"cluster,omitempty"`
	IP      string   `json:"ip,omitempty"`
	Port    uint16   `json:"port,omitempty"`
	Kind    string   `json:"kind" example:"evicted" doc:"One of registered, deregistered, updated, edited, unhealthy, recovered, evicted, disconnected, override-set, override-cleared, service-created, service-edited, service-deleted and cleaned-up."`
	Cause   string   `json:"cause" example:"silence"`
	Silent  Duration `json:"silent,omitempty" doc:"Age of the last heartbeat."`
	Origin  *Origin  `json:"origin,omitempty"`
	Detail  string   `json:"detail,omitempty"`
	Reason  string   `json:"reason,omitempty" doc:"What the origin gave as its reason."`
	Summary string   `json:"summary"`
}

// Outage is a time in which a service had no serving instance. Its Change has the start.
type Outage struct {
	Ended   time.Time `json:"ended,omitzero" doc:"Absent while it lasts."`
	Length  Duration  `json:"length" doc:"Until its end, or until now."`
	Cause   string    `json:"cause,omitempty" example:"disconnected" doc:"What took the last instance, as in a problem of the kind down."`
	Deleted bool      `json:"deleted,omitempty" doc:"It ended because the service was deleted."`
}

// Minute counts the events of one minute by kind.
type Minute struct {
	Start  time.Time      `json:"start"`
	Counts map[string]int `json:"counts"`
}

// Explanation says why a list returns an instance or not.
type Explanation struct {
	Returned   bool       `json:"returned"`
	Verdict    string     `json:"verdict" doc:"If the consumer gets the instance: returned, protected, marked-unhealthy or zero-weight. Otherwise unhealthy, other-cluster, disabled, overridden, standing-drain, failed-over, gone, unknown-instance, unknown-service, empty or forbidden."`
	Summary    string     `json:"summary" doc:"The answer in one sentence."`
	Facts      []Fact     `json:"facts"`
	NearMisses []NearMiss `json:"nearMisses"`
	Instance   *Instance  `json:"instance,omitempty"`
	Override   *Override  `json:"override,omitempty"`
	Events     []Event    `json:"events"`
	Failover   *Failover  `json:"failover,omitempty" doc:"What the consumer would get without the service's own instances. Absent in a mirror, and where there is neither a fallback nor a mirror."`
	Consumers  []Holding  `json:"consumers,omitempty" doc:"Those at the address in the parameter consumer, up to 20."`
	Incomplete []string   `json:"incomplete,omitempty" doc:"Why consumers may be missing."`

	Refused []Mistake       `json:"refused,omitempty" doc:"Up to 10 clients that were lately refused the service or its configurations. Each has a fact, in the same order."`
	Claims  []Claim         `json:"claims,omitempty" doc:"Up to 20 registrations of the instance. Each has a fact, unless it is the only one and has no via."`
	Shared  []SharedAddress `json:"shared,omitempty" doc:"Up to 10, each with a fact."`
	Awaited []Awaited       `json:"awaited,omitempty" doc:"Up to 10, each with a fact."`
}

// Fact is one check of an Explanation.
type Fact struct {
	Check  string `json:"check"`
	OK     bool   `json:"ok"`
	Detail string `json:"detail"`
}

// NearMiss is something registered under almost the key that was asked for.
type NearMiss struct {
	InstanceKey
	Differs string `json:"differs"`
}

// AuditRecord is one line of the audit log.
type AuditRecord struct {
	Time time.Time `json:"time"`
	Node string    `json:"node" doc:"The node that took the request."`
	Origin
	Request string `json:"request" example:"PUT /api/v1/override"`
	Action  string `json:"action" example:"override.set"`
	Target  string `json:"target,omitempty"`
	Detail  string `json:"detail,omitempty" doc:"What a role gains or loses: a user, or the resource and action of a permission."`
	Reason  string `json:"reason,omitempty"`
	Old     any    `json:"old,omitempty"`
	New     any    `json:"new,omitempty"`
	Outcome string `json:"outcome" enum:"ok,refused,unknown"`
	Error   string `json:"error,omitempty"`
	Index   uint64 `json:"index,omitempty"`
	Skipped uint64 `json:"skipped,omitempty" doc:"Records of this action and outcome left out before this one."`

	// Folded is a pointer, so that programs can still compare records.
	Folded *FoldedRecords `json:"folded,omitempty" doc:"With fold: the records that it stands for. It is the last of them, without values."`
}

// FoldedRecords are those of one write of several configurations.
type FoldedRecords struct {
	Counts map[string]int `json:"counts" doc:"By action."`
	Began  time.Time      `json:"began" doc:"The time of the first."`
}

// AuditFeed is a page of the audit logs of all nodes.
type AuditFeed struct {
	Feed[AuditRecord]
	Unanswered []string   `json:"unanswered,omitempty" doc:"Members that did not answer: their records are missing."`
	SearchedTo time.Time  `json:"searchedTo,omitzero" doc:"How far back this page has looked, if there is a next one. Such a page may be short or empty."`
	Ends       []AuditEnd `json:"ends,omitempty" doc:"Members whose logs the search has read to their end, before it reached since."`
}

// AuditEnd says where the records of one member end.
type AuditEnd struct {
	Node   string    `json:"node"`
	Oldest time.Time `json:"oldest,omitzero" doc:"The oldest record that it keeps; absent if it has none."`
	Error  string    `json:"error,omitempty" doc:"Why records of it may be missing."`
}

// WatchBatch is the answer to a long poll.
type WatchBatch struct {
	Index  uint64       `json:"index"`
	Events []WatchEvent `json:"events"`
}

// WatchEvent is a change of one service or, with Reset, a part of the full state; see docs/watch.md.
type WatchEvent struct {
	Index        uint64         `json:"index"`
	More         bool           `json:"more,omitempty" doc:"The next event belongs to the same index."`
	Reset        bool           `json:"reset,omitempty"`
	Part         int            `json:"part,omitempty" doc:"Numbers the events of a full state from 0. Drop the earlier state at 0."`
	Services     []WatchService `json:"services,omitempty"`
	Namespace    string         `json:"namespace,omitempty"`
	Group        string         `json:"group,omitempty"`
	Service      string         `json:"service,omitempty"`
	Reason       string         `json:"reason,omitempty" doc:"expired: no heartbeat. lost: the node of its client was lost. updated: registered again with other values. edited: patched, drained or otherwise overridden, or the settings of the service changed. Also registered, deregistered, unhealthy and recovered."`
	Deleted      bool           `json:"deleted,omitempty"`
	BorrowedFrom string         `json:"borrowedFrom,omitempty" doc:"Consumers get the instances of this source, which a watch does not carry."`
	Added        []Host         `json:"added,omitempty"`
	Removed      []Host         `json:"removed,omitempty"`
	Modified     []Host         `json:"modified,omitempty"`
}

// WatchService is a service in a full state.
type WatchService struct {
	ServiceKey
	BorrowedFrom string `json:"borrowedFrom,omitempty"`
	Hosts        []Host `json:"hosts"`
}

// Host is an instance as a Nacos list spells it; such a list has further fields.
type Host struct {
	_       struct{} `additionalProperties:"true"`
	IP      string   `json:"ip"`
	Port    uint16   `json:"port"`
	Cluster string   `json:"clusterName"`
	Values
	Healthy   bool `json:"healthy"`
	Ephemeral bool `json:"ephemeral"`
}
