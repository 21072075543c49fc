package apiv1

// The causes of a Failover whose verdict is VerdictOutage. The first four also make a ProblemNoFailover, if the service
// serves in a live mirror.
const (
	FailoverNoRule        = "no_fallback"
	FailoverNamespaceRule = "namespace_fallback"
	FailoverGroupRule     = "group_fallback"
	FailoverDrained       = "mirror_drained"
	FailoverIsolated      = "isolated"
	FailoverNoSource      = "no_source"
	FailoverSameAddresses = "same_addresses"
	FailoverOtherClusters = "other_clusters"
)

// Failover says what the consumers of a service would get without its own instances.
type Failover struct {
	Verdict string `json:"verdict" enum:"failover,below_minimum,stale_failover,outage" doc:"As in a plan that removes them."`
	Cause   string `json:"cause,omitempty" doc:"no_fallback, namespace_fallback, group_fallback, mirror_drained, isolated, no_source, same_addresses or other_clusters."`
	Source  string `json:"source,omitempty" doc:"Where the list would come from."`
	Serving int    `json:"serving" doc:"The available instances of that list."`
	Summary string `json:"summary"`

	Sources       []string `json:"sources,omitempty" doc:"Those of the fallback that applies."`
	Mirror        string   `json:"mirror,omitempty" doc:"A live mirror in which the service is available, or would be without this site's drains."`
	StandingDrain string   `json:"standingDrain,omitempty" doc:"The names and reasons of the standing drains that exclude it there."`
	DrainedIP     string   `json:"drainedIP,omitempty" doc:"An address that this site has drained there."`
}

// FailoverFindings is what would not fail over to a linked site.
type FailoverFindings struct {
	Findings []FailoverFinding `json:"findings"`
}

// FailoverFinding is one cause, with the services or namespaces that it affects.
type FailoverFinding struct {
	Problem string `json:"problem"`
	Advice  string `json:"advice,omitempty"`

	Mirror    string          `json:"mirror,omitempty" doc:"The mirror that would get no calls. The fields below say how to repair that."`
	Scopes    []string        `json:"scopes,omitempty" doc:"Each NAMESPACE or NAMESPACE/GROUP whose fallback lacks the mirror."`
	Drains    []DrainSelector `json:"drains,omitempty" doc:"The standing drains to end."`
	DrainedIP string          `json:"drainedIP,omitempty" doc:"The address to undrain in the mirror."`
}

// ByCause puts the lost failovers of a namespace that have the same cause together. Each other problem stays alone.
func ByCause(problems []Problem) (groups [][]Problem) {
	places := map[[2]string]int{}
	for _, p := range problems {
		cause := [2]string{p.Namespace, p.Summary}
		place, known := places[cause]
		if !known || p.Kind != ProblemNoFailover {
			place = len(groups)
			places[cause] = place
			groups = append(groups, nil)
		}
		groups[place] = append(groups[place], p)
	}
	return groups
}
