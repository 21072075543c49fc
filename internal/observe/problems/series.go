package problems

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The bounds of Count. The first keeps a test namespace from using up the names that production needs. The second is
// for each kind, so that minor problems cannot use up those of outages.
const maxNamedInNamespace, maxNamed, maxRests = 50, 1000, 1000

// Series is the labels of a metric.
type Series struct{ Kind, Namespace, Group, Service string }

// Count counts problems by service. Beyond the bounds a series has no group and service, and at last no namespace.
// A service that the previous count has named keeps its series, so that its alert and its silence go on.
func Count(problems []apiv1.Problem, previous map[Series]int) map[Series]int {
	var old, added []Series
	for _, p := range problems {
		s := Series{p.Kind, label(p.Namespace), label(p.Group), label(p.Service)}
		if p.Kind == apiv1.ProblemNoFailover { // one cause takes many, and a name would tell that a mirror has the service
			s = Series{Kind: s.Kind, Namespace: s.Namespace}
		}
		if previous[s] > 0 {
			old = append(old, s)
		} else {
			added = append(added, s)
		}
	}
	counts, namedIn, namedAs, named := map[Series]int{}, map[Series]int{}, map[string]int{}, 0
	for _, s := range append(old, added...) {
		rest := Series{Kind: s.Kind, Namespace: s.Namespace}
		switch {
		case counts[s] > 0:
		case s != rest && namedAs[s.Kind] < maxNamed && namedIn[rest] < maxNamedInNamespace:
			named++
			namedAs[s.Kind]++
			namedIn[rest]++
		case counts[rest] > 0 || len(counts)-named < maxRests:
			s = rest
		default:
			s = Series{Kind: s.Kind}
		}
		counts[s]++
	}
	return counts
}

// label makes a name valid for Prometheus. A refused consumer can have asked for any bytes.
func label(name string) string { return strings.ToValidUTF8(name, "?") }
