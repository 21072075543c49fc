package explain

import (
	"fmt"
	"slices"
)

// Probe is the latest probe of a persistent instance. Only the leader knows it, so it is not part of a View.
type Probe struct {
	Type, Target string
	// At is in milliseconds since 1970, 0 before the first probe. Error is empty after a success.
	At    int64
	Error string
}

// AddProbe adds the probe of the answer's instance to the facts, and to the summary if it failed and the instance
// is unhealthy. now is in milliseconds since 1970.
func (a *Answer) AddProbe(p Probe, now int64) {
	detail := fmt.Sprintf("%s probe of %s", p.Type, p.Target)
	switch {
	case p.At == 0:
		detail += " has no result yet"
	case p.Error == "":
		detail += fmt.Sprintf(" passed %s ago", span(now-p.At))
	default:
		detail += fmt.Sprintf(" failed %s ago: %s", span(now-p.At), p.Error)
	}
	health := slices.IndexFunc(a.Facts, func(f Fact) bool { return f.Check == "healthy" })
	a.Facts = slices.Insert(a.Facts, health+1, Fact{Check: "probe", OK: p.Error == "", Detail: detail})
	if p.Error != "" && !a.Instance.Healthy {
		a.Summary += " The " + detail + "."
	}
}
