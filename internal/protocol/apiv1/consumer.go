package apiv1

import (
	"strings"
	"time"
)

// The values of Subscriber.State.
const (
	StateCurrent = "current"
	StateBehind  = "behind"
	StateUnknown = "unknown"
)

// Subscriber is a consumer of a service, with the list that it holds.
type Subscriber struct {
	ServiceKey
	Protocol string `json:"protocol" enum:"udp,grpc,http,watch" doc:"http is a client that only polls."`
	Address  string `json:"address" doc:"Without a port for http and watch."`
	IP       string `json:"ip,omitempty" doc:"The address that a gRPC client reports."`
	Clusters string `json:"clusters,omitempty" doc:"Comma-separated; all when absent."`
	Agent    string `json:"agent,omitempty"`
	App      string `json:"app,omitempty"`
	Client   string `json:"client,omitempty" doc:"Id of the gRPC connection."`
	Node     string `json:"node,omitempty" doc:"The member that served it last."`
	Link     string `json:"link,omitempty" doc:"In a propagation check, for a consumer of another cluster."`

	State    string    `json:"state,omitempty" enum:"current,behind,unknown" doc:"Nodes report only current and behind."`
	Since    time.Time `json:"since,omitzero" doc:"When it got its list if it is current, and when the service changed if it is behind."`
	Reason   string    `json:"reason,omitempty" enum:"no_acknowledgement,postponed,refused,oversized,poll_due,disconnected,denied,resubscribing,keeps_old_list,several_processes,instance_served" doc:"Why it is behind."`
	Revision uint64    `json:"revision,omitempty" doc:"Its list has all changes up to this log index."`
	Gone     bool      `json:"disconnected,omitempty" doc:"Its node has ended or refused the subscription, and it has not come back."`

	LastSeen time.Time `json:"lastSeen,omitzero" doc:"Of a vanished consumer: when its connection ended, or when it last polled."`

	Application string    `json:"application,omitempty" doc:"As /applications names it."`
	Borrowed    *Borrowed `json:"borrowed,omitempty" doc:"In the list of subscribers, while it gets the instances of a fallback."`

	Overdue   bool     `json:"overdue,omitempty" doc:"It is unusual for such a consumer to be behind for so long, or for this reason."`
	Stale     []string `json:"stale,omitempty" doc:"Up to ten instances that are available in its list, but no longer in the registry."`
	Missing   []string `json:"missing,omitempty" doc:"Up to ten instances that are available, but not in its list."`
	LeftOutAs string   `json:"leftOutAs,omitempty" enum:"exited,single_read,closed,replaced,not_resubscribed,never_served,vanished,silent,app,agent,network" doc:"Why a propagation check has left it out."`
}

// Subscribers is a page of consumers.
type Subscribers struct {
	Page[Subscriber]
	Current    int      `json:"current" doc:"How many of the total are current."`
	Incomplete []string `json:"incomplete,omitempty" doc:"Why consumers may be missing."`
	Uncounted  []string `json:"uncounted,omitempty" doc:"Names each link behind which the services may have more consumers."`
}

// The values of Holding.Has.
const (
	HasYes     = "yes"
	HasNo      = "no"
	HasUnknown = "unknown"
)

// Holding says whether one consumer has an instance.
type Holding struct {
	Consumer Subscriber `json:"consumer"`
	Has      string     `json:"has" enum:"yes,no,unknown" doc:"Whether its list has the instance, or any if none was named."`
	Summary  string     `json:"summary"`
}

// ReasonOldList is the Reason of a consumer whose SDK ignores an empty list.
const ReasonOldList = "keeps_old_list"

var reasonTexts = map[string]string{
	"poll_due": "next poll due", "denied": "permission denied", "resubscribing": "reconnected, not yet subscribed",
	ReasonOldList: "ignores an empty list", "several_processes": "several processes, next poll due",
}

// ReasonText puts a Subscriber's Reason into words.
func ReasonText(reason string) string {
	if text, found := reasonTexts[reason]; found {
		return text
	}
	return strings.ReplaceAll(reason, "_", " ")
}
