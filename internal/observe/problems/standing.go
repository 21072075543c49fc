package problems

import (
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

const causeStandingDrain = "standing_drain"

// heldService has no serving instance, and would have one without these rules.
type heldService struct {
	rules standing.Rules
	since int64
}

// heldServices needs no outage record: a service whose instances were held from their start has none.
func (f *Facts) heldServices() map[registry.ServiceKey]*heldService {
	held := map[registry.ServiceKey]*heldService{}
	for _, namespace := range f.StandingDrains.Namespaces() {
		for _, s := range f.View.Services(namespace) {
			if outbox.Serves(s) {
				continue
			}
			for _, in := range s.Instances() {
				if rules := f.StandingDrains.Holding(s.Key, in); len(rules) > 0 && outbox.Usable(standing.Released(in)) {
					held[s.Key] = &heldService{rules, max(rules[0].Since, in.Since)}
					break
				}
			}
		}
	}
	return held
}

// heldDown adds the problem of a held service. If its other instances have failed since, that stays the cause.
func (f *finder) heldDown(k registry.ServiceKey) *problem {
	cause, since := causeStandingDrain, f.held[k].since
	if o := f.outages[k]; o != nil && o.Cause != outbox.Dismissed {
		if o.Cause != outbox.ByDisabling && o.Since > since {
			cause = o.Cause
		}
		since = o.Since
	}
	p := f.problem(key{apiv1.ProblemDown, k, cause, ""}, since)
	p.StandingDrain = f.held[k].rules.Labels()
	return p
}
