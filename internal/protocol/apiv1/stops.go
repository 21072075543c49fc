package apiv1

// The names of the stops and questions of a plan for traffic. Those of a plan for configurations are the codes of their warnings.
const (
	StopOutage        = "outage"
	StopStaleFailover = "stale-failover"
	StopBelowMinimum  = "below-minimum"
	StopUnknownResult = "unknown-result"
	StopFailover      = "failover"
)

// The stops for a doubtful namespace, which any change can meet.
const (
	StopEmptyNamespace = "empty-namespace"
	StopNamespaceName  = "namespace-name"
)

// StopDependents is the stop for what ends or changes with a namespace.
const StopDependents = "dependents"

// Stop is one reason not to make a planned change without consent.
type Stop struct {
	Name    string `json:"name" doc:"What --allow takes, such as outage. Several stops can have the same name."`
	Message string `json:"message"`
}

// Consent is the node's decision on what a plan needs before a tool carries it out. The writes themselves do not ask for it.
// Stops is nil only in the plan of a 1.4.0 node.
type Consent struct {
	Stops       []Stop `json:"stops,omitzero" doc:"Harm that the change itself would do. A person must confirm these, and a script must name them."`
	StrictStops []Stop `json:"strictStops,omitempty" doc:"Doubts and guesses. They stop only a caller who asks for that, as with --strict or --require-serving."`
	Questions   []Stop `json:"questions,omitempty" doc:"Effects that need a plain confirmation, such as --yes."`
}
