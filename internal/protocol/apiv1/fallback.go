package apiv1

// FallbackSpec is the body that sets a fallback.
type FallbackSpec struct {
	Sources []string `json:"sources" minItems:"1" maxItems:"64" doc:"Up to 8, in the order of preference. Each is NAMESPACE or, in the fallback of a group, NAMESPACE/GROUP."`
}

// Fallback names where the services of a namespace, or of one group, borrow instances while none of their own serves.
type Fallback struct {
	Group string `json:"group,omitempty" doc:"Absent for the fallback of all groups that have none of their own."`
	FallbackSpec
	Borrowing int    `json:"borrowing" doc:"The services that use it now, and that the caller may read."`
	Tag       uint64 `json:"tag,omitempty" doc:"For If-Match."`
}

// Borrowed says where the list of a service comes from.
type Borrowed struct {
	From    string     `json:"from" doc:"The source, as the fallback names it."`
	Source  ServiceKey `json:"source" doc:"The service there."`
	Serving int        `json:"serving" doc:"Its available instances."`
}

// ListSwitch is a service whose consumers would get their list from elsewhere after a change.
type ListSwitch struct {
	ServiceKey
	From      string `json:"from,omitempty" doc:"Its source now; absent if it uses no fallback."`
	To        string `json:"to,omitempty" doc:"Its source afterwards; absent if it uses no fallback then."`
	Stale     bool   `json:"stale,omitempty" doc:"That source is a stale mirror, whose instances may be gone."`
	Serving   int    `json:"serving" doc:"The available instances that its consumers get afterwards."`
	Consumers int    `json:"consumers" doc:"Without those whose cluster filter leaves them none of these instances."`
}

// ListSwitches is what fallbacks make of a change. The totals include services that the caller may not read.
type ListSwitches struct {
	Switches         []ListSwitch `json:"switches,omitempty" doc:"Up to 1,000, those with the most consumers first."`
	SwitchesTotal    int          `json:"switchesTotal,omitempty"`
	KeepOldList      []Subscriber `json:"keepOldList,omitempty" doc:"Up to 20 consumers under a fallback that get an empty list, which their SDK (Go, Python, Node.js or Rust) ignores."`
	KeepOldListTotal int          `json:"keepOldListTotal,omitempty"`
}

// FallbackPlan is what setting or removing a fallback would do.
type FallbackPlan struct {
	Present []string `json:"present" doc:"The sources now."`
	Sources []string `json:"sources" doc:"The sources afterwards."`
	Unknown []string `json:"unknown,omitempty" doc:"The sources that have no service of their own, and may be mistyped."`
	ListSwitches
	Judgement
	Incomplete []string `json:"incomplete,omitempty" doc:"Why there may be more consumers."`
	Tag        uint64   `json:"tag,omitempty" doc:"That of the present fallback, for If-Match. Absent, which means 0, without one."`
}

// MatchesNothing is the warning of a wait whose standing drain concerns no service.
const MatchesNothing = "No instance matches the selector."

// BorrowedEscapes ends the failure of a wait whose standing drain is in force, but matches borrowed instances.
const BorrowedEscapes = "; a standing drain holds only a namespace's own instances, so drain these at their source"

// FallbackQuery selects the fallback of a namespace, or of one group in it.
type FallbackQuery struct {
	Namespace string `query:"namespace" required:"true" example:"dev-feature"`
	Group     string `query:"group" doc:"By default all that have no fallback of their own."`
}

// SourcesQuery is a fallback as a plan or a wait names it.
type SourcesQuery struct {
	FallbackQuery
	Sources []string `query:"source,explode" maxItems:"64" example:"dev" doc:"Repeat it, in the order of preference. Without any, the request is about the fallback's removal."`
}
