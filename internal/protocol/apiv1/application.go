package apiv1

import "time"

// ApplicationRef names an application, with the number of its clients that something concerns.
type ApplicationRef struct {
	Name    string `json:"name"`
	Clients int    `json:"clients"`
}

// ServiceUse is a service that an application provides or subscribes to.
type ServiceUse struct {
	ServiceKey
	Count   int    `json:"count" doc:"The application's instances of it, or its clients that subscribe to it."`
	Serving int    `json:"serving" doc:"All available instances of the service."`
	Problem string `json:"problem,omitempty" doc:"The kind of the most severe problem of the service, or of this subscription."`
}

// Application is the instances and clients of one name in a namespace.
type Application struct {
	Namespace  string       `json:"namespace"`
	Name       string       `json:"name"`
	NamedBy    string       `json:"namedBy" enum:"client,registration,address" doc:"What the name comes from."`
	Instances  int          `json:"instances" doc:"Its distinct addresses, whatever their number of services."`
	Clients    int          `json:"clients" doc:"Its connections and pollers that get lists."`
	Hosts      []string     `json:"hosts"`
	SDKs       []string     `json:"sdks"`
	Protocols  []string     `json:"protocols" doc:"grpc, udp, http, watch, or heartbeat for instances that send heartbeats over HTTP."`
	Provides   []ServiceUse `json:"provides"`
	Subscribes []ServiceUse `json:"subscribes" doc:"Subscriptions and recent reads. They do not show that it makes calls."`
	Problem    string       `json:"problem,omitempty" doc:"The most severe kind among provides and subscribes."`
}

// Applications is a page of applications.
type Applications struct {
	Page[Application]
	Suggestion string `json:"suggestion,omitempty" doc:"If the search finds nothing: a name that is one typing error away."`
	Doubts
}

// ListenedHosts is at how many of its hosts an application's configurations are looked up, since each lookup asks all members.
const ListenedHosts = 3

// ApplicationDetail is an application with its connections and configurations.
type ApplicationDetail struct {
	Application
	Connections []string    `json:"connections" doc:"The ids of its gRPC connections."`
	Listens     []ConfigKey `json:"listens" doc:"The configurations that it listens to on its first three hosts. On a shared host these include those of clients that give no name."`
	Missing     []ConfigKey `json:"missing,omitempty" doc:"Those of them that do not exist."`
	Doubts
}

// Dependent is an application that depends on a service.
type Dependent struct {
	ApplicationRef
	Depth   int      `json:"depth" doc:"1 for a consumer of the service, 2 for a consumer of what such an application provides, and so on."`
	Through []string `json:"through,omitempty" doc:"From depth 2 on, the applications one step nearer to the service that it subscribes to; at most 10."`
	Problem string   `json:"problem,omitempty" doc:"The kind of the most severe problem of what it provides."`

	MoreThrough bool `json:"moreThrough,omitempty" doc:"through is cut; the application's subscriptions have all."`
}

// The kinds of a GraphNode.
const (
	NodeService     = "service"
	NodeApplication = "application"
	NodeMore        = "more"
)

// GraphNode is a box in a Graph.
type GraphNode struct {
	ID      string      `json:"id" doc:"Letters and digits only."`
	Kind    string      `json:"kind" enum:"service,application,more" doc:"more stands for all that were left out at its depth."`
	Name    string      `json:"name,omitempty"`
	Service *ServiceKey `json:"service,omitempty"`
	Depth   int         `json:"depth" doc:"0 for the chosen service, -1 for what it subscribes to, and else as a dependent's."`
	Count   int         `json:"count" doc:"A service's available instances, an application's clients, or the number that were left out."`
	Problem string      `json:"problem,omitempty"`
}

// GraphEdge leads from a consumer to what it subscribes to or has lately read. It is not a call.
type GraphEdge struct {
	From string `json:"from"`
	To   string `json:"to"`
}

// Graph is what depends on a service, and what that depends on.
type Graph struct {
	ServiceKey
	Problem      string       `json:"problem,omitempty"`
	Providers    []string     `json:"providers" doc:"The applications of its instances."`
	Dependents   []Dependent  `json:"dependents" doc:"All, the nearest first."`
	Dependencies []ServiceUse `json:"dependencies" doc:"What its providers subscribe to, without names that nobody has provided."`
	Nodes        []GraphNode  `json:"nodes" doc:"A selection that can be drawn."`
	Edges        []GraphEdge  `json:"edges" doc:"At most three lead from one dependent."`
	Beyond       int          `json:"beyond,omitempty" doc:"The dependents that are too far upstream for a node."`
	Doubts
}

// The kinds of a Change, beside AIServer and AIAgent.
const (
	ChangeOutage    = "outage"
	ChangeRollout   = "rollout"
	ChangeInstances = "instances"
	ChangeOverride  = "override"
	ChangeService   = "service"
	ChangeConfig    = "config"
	ChangeMember    = "member"
)

// Change is a line in the timeline of the whole cluster.
type Change struct {
	Time      time.Time      `json:"time" doc:"Of its last event; for an outage, its start."`
	Began     time.Time      `json:"began,omitzero" doc:"Of its first, if it stands for several."`
	Kind      string         `json:"kind" enum:"rollout,instances,override,service,config,member,outage,mcp,agent" doc:"In a rollout instances have left, and others have come and stayed, without an outage."`
	Namespace string         `json:"namespace,omitempty"`
	Group     string         `json:"group,omitempty"`
	Name      string         `json:"name" doc:"A service, a dataId, an MCP server, an agent or a member."`
	Action    string         `json:"action,omitempty" doc:"For a configuration publish, delete, rollback, promote, restore or clone; for an MCP server or an agent create, update or delete; for a member its state; else the kind of its one event."`
	Counts    map[string]int `json:"counts,omitempty" doc:"The events that it stands for, by kind; for a folded write its versions, by action."`
	Partial   bool           `json:"partial,omitempty" doc:"Some of those events are no longer stored, so the counts are too low."`
	Event     *Event         `json:"event,omitempty" doc:"Its one event."`
	Outage    *Outage        `json:"outage,omitempty"`
	Gray      string         `json:"gray,omitempty" doc:"The name of a gray content."`
	Revision  uint64         `json:"revision,omitempty" doc:"The new revision of a configuration."`
	From      uint64         `json:"from,omitempty" doc:"The revision that its content came from."`
	Author    string         `json:"author,omitempty"`
	Reason    string         `json:"reason,omitempty"`
	Summary   string         `json:"summary"`
}

// Changes is a page of the timeline, the newest first.
type Changes struct {
	Page[Change]
	CompleteSince time.Time `json:"completeSince,omitzero" doc:"Events of instances before this time may have been dropped. Absent if none of the period has."`
	Incomplete    []string  `json:"incomplete,omitempty" doc:"One sentence for each source that could not be read."`
}

// Events is a page of the events of services and instances, the newest first.
type Events struct {
	Feed[Event]
	CompleteSince time.Time `json:"completeSince,omitzero" doc:"On the last page: events before this time may have been dropped. Absent if none of the period has, and with after."`
}

// Services is a page of services.
type Services struct {
	Page[Service]
	Suggestion string `json:"suggestion,omitempty" doc:"If the search finds nothing: a name that is one typing error away."`
	Doubts
}

// ServiceDetail is what a list of services adds on request.
type ServiceDetail struct {
	Serving    int      `json:"serving" doc:"Instances that are healthy, enabled and have a weight."`
	Dependents int      `json:"dependents" doc:"The applications that subscribe to it."`
	Versions   []string `json:"versions" doc:"The values of its instances' metadata key version."`
	Zones      []string `json:"zones" doc:"The values of the metadata key zone, or else the clusters other than DEFAULT."`
	Problem    string   `json:"problem,omitempty" doc:"The kind of its most severe problem."`
}
