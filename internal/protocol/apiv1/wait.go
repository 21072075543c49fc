package apiv1

// WholeTimeoutHeader has the timeout of a wait that its client cuts into short requests. It is a header because older
// nodes refuse unknown parameters.
const WholeTimeoutHeader = "X-Rollcall-Wait-Timeout"

// KnownHeader is "true" if an earlier response of a wait has known its instances. A busy service forgets one that has left.
const KnownHeader = "X-Rollcall-Wait-Known"

// BridgeAgent is the User-Agent of the bridge to Nacos. Nothing else shows a node that Nacos gets its instances.
const BridgeAgent = "rollcall-bridge"

// These follow the name of an instance that gets calls through another registry, although it is drained here.
const (
	BridgedCopy     = " is only the bridge's copy, and consumers in Nacos still call it: disable its original in Nacos"
	RegisteredTwice = " is also registered in the other site, and goes on serving: drain it in both sites"
)

// The values of Rollout.FailureCode.
const (
	// FailureUndone: the change is not in force.
	FailureUndone = "undone"
	// FailureUnknownInstance: nothing shows that the service has had a provider at the address.
	FailureUnknownInstance = "unknown_instance"
	// FailureOldList: a consumer's SDK ignores the empty list.
	FailureOldList = ReasonOldList
	// FailureEscapes: a standing drain misses a provider that it matches.
	FailureEscapes = "escapes"
	// FailureBridgedCopy and FailureRegisteredTwice: the provider gets calls through another registry.
	FailureBridgedCopy     = "bridged_copy"
	FailureRegisteredTwice = "registered_twice"
)

// WaitQuery is the parameters that all waits for consumers take.
type WaitQuery struct {
	Ignore   []string `query:"ignore,explode" maxItems:"32" doc:"Consumers to leave out: silent, app=NAME, agent=NAME, network=CIDR, or those in other clusters with links or link=NAME. A name may contain *."`
	Timeout  string   `query:"timeout" default:"30s" example:"10s" doc:"Up to 5m. With 0s the response is the present progress."`
	Revision uint64   `query:"revision" doc:"The index of a change, or the revision of an earlier response; by default every change so far."`
	Limit    int      `query:"limit" default:"20" minimum:"0" maximum:"1000" doc:"How many of the consumers that are behind or left out are named."`

	WholeTimeout string `header:"X-Rollcall-Wait-Timeout" example:"60s" doc:"How long the caller waits in all, if it repeats short requests. New subscribers get time to acknowledge their list by this."`
}

// Rollout is the result of a wait. Of several services it names the first, and counts a consumer once for each.
type Rollout struct {
	ServiceKey
	Done         bool         `json:"done" doc:"Every consumer that counts has a list with the change, or without the named instances, and none can be missing."`
	Failure      string       `json:"failure,omitempty" doc:"Why waiting longer is of no use."`
	FailureCode  string       `json:"failureCode,omitempty" enum:"undone,unknown_instance,keeps_old_list,escapes,bridged_copy,registered_twice" doc:"The kind of the failure."`
	Revision     uint64       `json:"revision" doc:"The revision that was awaited; pass it to go on waiting. 0 if the service does not exist."`
	Total        int          `json:"total" doc:"Without those that were left out."`
	Current      int          `json:"current"`
	Behind       []Subscriber `json:"behind" doc:"Up to the limit; none for a caller who may not read the service."`
	LeftOutTotal int          `json:"leftOutTotal,omitempty" doc:"Consumers that may lack the change, and were not waited for."`
	LeftOut      []Subscriber `json:"leftOut,omitempty" doc:"Up to the limit for each value of leftOutAs; none for a caller who may not read the service."`
	Incomplete   []string     `json:"incomplete,omitempty" doc:"Why consumers may be missing."`
	Lost         []string     `json:"lost,omitempty" doc:"Members that have been silent for so long that they were left out."`
	Warnings     []string     `json:"warnings,omitempty" doc:"What the propagation check cannot see."`
	Links        []string     `json:"links,omitempty" doc:"The links whose other cluster has not confirmed the change."`

	RemembersVanished bool `json:"remembersVanished,omitempty" doc:"Within the last hour a consumer has vanished, or a node has lost track of its consumers. A consumer is among those left out only if it may lack the change."`
}

var leftOutTexts = map[string]string{
	"exited":           "deregistered and stopped polling",
	"single_read":      "a single read by curl or a browser",
	"closed":           "closed the connection, and no new one is known",
	"replaced":         "an earlier connection; a client with the same address and SDK has subscribed since",
	"not_resubscribed": "seems to be connected again but has not subscribed, and may use a cached list",
	"never_served":     "refused for lack of a permission, and not known to have a list",
	"vanished":         "vanished within the last hour, and may still use its old list",
	"silent":           "silent for three intervals",
}

// LeftOutText puts a Subscriber's LeftOutAs into words.
func LeftOutText(as string) string {
	if text, found := leftOutTexts[as]; found {
		return text
	}
	return "ignored by " + as
}
