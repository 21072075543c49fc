package native

import (
	"cmp"
	"context"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
)

// HealthInspector is an Inspector that also asks the leader about health checks. Its methods bound their wait, and
// return one value for each argument: the zero value when the leader does not respond.
type HealthInspector interface {
	Inspector
	// Unheard is true for each lease that the leader has granted or extended, and no heartbeat has renewed since.
	Unheard(context.Context, []registry.LeaseRef) []bool
	// Probes are the latest probes; nil for an instance that is not probed.
	Probes(context.Context, []registry.InstanceKey) []*apiv1.Probe
}

// justRegisteredMs: a registration counts as a heartbeat, also when it came a moment before the leader took the
// leases over.
const justRegisteredMs = 1000

// describe converts instances, with what the leader knows of their heartbeats and probes.
func (a *API) describe(ctx *rest.Call, all ...placed) []apiv1.Instance {
	var leases []registry.LeaseRef
	var persistent []registry.InstanceKey
	for _, p := range all {
		if p.Lease != 0 {
			leases = append(leases, p.LeaseRef())
		} else if !p.Ephemeral {
			persistent = append(persistent, p.In(p.service))
		}
	}
	// Before the times: a heartbeat in between must not turn the time of a grant into that of a heartbeat.
	unheard, probes := a.Inspector.Unheard(ctx, leases), a.Inspector.Probes(ctx, persistent)
	renewed, now := a.LastBeats(ctx, leases), a.Now().UnixMilli()
	described := rest.Map(all, func(p placed) apiv1.Instance {
		if p.Lease == 0 {
			out := view.Instance(p.service, p.Instance, 0, now)
			if !p.Ephemeral {
				out.Probe, probes = probes[0], probes[1:]
			}
			return out
		}
		out := view.Instance(p.service, p.Instance, renewed[0], now)
		if unheard[0] && out.Lease != nil && renewed[0]-p.Since > justRegisteredMs {
			out.Lease.LastBeat = time.Time{}
		}
		renewed, unheard = renewed[1:], unheard[1:]
		return out
	})
	a.addShares(described, all)
	names, rules, mirrors := a.view(ctx), a.Inspector.StandingDrains(), a.mirrorsByNamespace()
	for i, p := range all {
		described[i].Application = names.Provider(p.service, p.Instance).Text
		described[i].Link = mirrors[p.service.Namespace].Link
		described[i].HeldBy = rest.Map(rules.Holding(p.service, p.Instance), describeRule)
	}
	return described
}

func (a *API) mirrorsByNamespace() map[string]explain.Mirror {
	all := map[string]explain.Mirror{}
	for _, m := range a.mirrors() {
		if m.State == apiv1.MirrorStale {
			m.State = m.Condition()
		}
		all[m.Namespace] = explain.Mirror{Link: m.Link, State: m.State, AgeMs: m.AgeMs}
	}
	return all
}

// addShares takes instances in the order of their services.
func (a *API) addShares(described []apiv1.Instance, all []placed) {
	var calls traffic
	for i, p := range all {
		if i == 0 || p.service != all[i-1].service {
			calls = trafficOf(cmp.Or(a.State.Service(p.service), new(registry.Service)))
		}
		described[i].Share = calls.share(p.Instance)
	}
}
