package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// find is the instance to explain, nil when the question names none. Of several it prefers one in
// the clusters asked for, and among those one that the list leaves out.
func (n *inquiry) find(list registry.Selection) *registry.Instance {
	listed := make(map[*registry.Instance]bool)
	for _, host := range list.Hosts {
		if n.q.names(host.Address) {
			listed[host.Instance] = true
		}
	}
	var returned, elsewhere *registry.Instance
	for _, in := range n.view.Service.Instances() {
		switch {
		case !n.q.names(in.Address):
		case listed[in]:
			returned = cmp.Or(returned, in)
		case n.q.Query.Wants(in):
			return in
		default:
			elsewhere = cmp.Or(elsewhere, in)
		}
	}
	return cmp.Or(returned, elsewhere)
}

// instance explains a registered instance.
func (n *inquiry) instance(in *registry.Instance, list registry.Selection) {
	n.Instance, n.Override = in, in.Override()
	n.Returned = slices.ContainsFunc(list.Hosts, func(h registry.Selected) bool { return h.Instance == in })
	n.Events = slices.DeleteFunc(n.Events, func(e *timeline.Event) bool { return e.Address != in.Address })
	edited, own := in.Edited(), in.Registered()
	n.fact("instance", true, "%s", n.registration())
	n.fact("cluster", n.q.Query.Wants(in), "in %s; the caller asks for %s", in.Cluster, n.clusters())
	enabled := in.Under(in.Edit(), in.Override()).Enabled
	n.fact("enabled", enabled, "%s", beside(enabled, edited.Enabled, own.Enabled))
	if rules := n.heldBy(in); rules != "" {
		n.fact(string(StandingDrain), false, "%s", rules)
	}
	n.fact("healthy", in.Healthy, "%s", n.health())
	n.threshold(list)
	n.fact("weight", in.Weight > 0, "%s", beside(in.Weight, edited.Weight, own.Weight))
	n.editFact(in.Edit())
	n.overrideFact()
	verdict, predicate := n.judge(list)
	n.conclude(verdict, "%s %s.", hostPort(in.IP, in.Port), predicate)
}

// judge picks the deciding reason and words it.
func (n *inquiry) judge(list registry.Selection) (Verdict, string) {
	switch in, e, o := n.Instance, n.Instance.Edit(), n.Override; {
	case !n.q.Query.Wants(in):
		return OtherCluster, "is not returned: it is in cluster " + in.Cluster + ", the caller asks for " + n.clusters()
	case n.heldBy(in) != "":
		return StandingDrain, "is not returned: it is excluded by the standing drain " + n.heldBy(in)
	case !in.Enabled && o != nil && o.Enabled != nil:
		return Overridden, "is not returned: an override sets " + n.override()
	case !in.Enabled && e != nil && e.Enabled != nil:
		return Disabled, "is not returned: an update through the Nacos API sets " + n.edit(e)
	case !in.Enabled && n.link != "":
		return Disabled, "is not returned: it is drained or disabled in the other cluster"
	case !in.Enabled:
		return Disabled, "is not returned: it is registered with enabled=false"
	case !n.Returned:
		return Unhealthy, "is not returned: it is " + n.health() + ", and the caller asks for healthy instances only"
	case in.Weight == 0 && dubbo.IsProvider(in.Metadata):
		return ZeroWeight, "is returned and keeps its calls, although " + n.whyWeightless() + ". " + dubbo.IgnoresWeights
	case in.Weight == 0:
		return ZeroWeight, "is returned, but clients send it no traffic: " + n.whyWeightless()
	case !in.Healthy && list.Protected:
		return Protected, "is returned as healthy although it is " + n.health() + ": the protect threshold is reached"
	case !in.Healthy:
		return MarkedUnhealthy, "is returned, but most clients skip it: it is " + n.health()
	case o != nil:
		return Returned, "is returned, and an override sets " + n.override()
	case e != nil:
		return Returned, "is returned, and an update through the Nacos API sets " + n.edit(e)
	default:
		return Returned, fmt.Sprintf("is returned: it is healthy and enabled, with weight %g", in.Weight)
	}
}

// whyWeightless names the origin of a weight of 0.
func (n *inquiry) whyWeightless() string {
	switch e, o := n.Instance.Edit(), n.Override; {
	case o != nil && o.Weight != nil:
		return "an override sets " + n.override()
	case e != nil && e.Weight != nil:
		return "an update through the Nacos API sets " + n.edit(e)
	}
	return "its weight is 0"
}

// service explains the list of a service as a whole.
func (n *inquiry) service(list registry.Selection) {
	s := n.view.Service
	var disabled, unhealthy int
	held := map[string]int{}
	for _, in := range s.Instances() {
		if n.q.Query.Wants(in) && !in.Enabled {
			disabled++
			held[n.heldBy(in)]++
		}
		if n.q.Query.Wants(in) && !in.Healthy {
			unhealthy++
		}
	}
	n.fact("cluster", list.Found > 0, "%d in %s", list.Found, n.clusters())
	n.fact("enabled", disabled == 0, "%d disabled", disabled)
	delete(held, "")
	for _, rules := range slices.Sorted(maps.Keys(held)) {
		n.fact(string(StandingDrain), false, "%d excluded by %s", held[rules], rules)
	}
	n.fact("healthy", unhealthy == 0, "%d unhealthy", unhealthy)
	n.threshold(list)
	verdict := Empty
	if n.Returned = len(list.Hosts) > 0; list.Protected && n.Returned {
		verdict = Protected
	} else if n.Returned {
		verdict = Returned
	}
	if s.Len() == 0 {
		n.conclude(verdict, "%s has no instances%s.", s.Key, n.suggest())
		return
	}
	n.conclude(verdict, "%s returns %d of %d instances: %d disabled, %d unhealthy, %d in other clusters.",
		s.Key, len(list.Hosts), s.Len(), disabled, unhealthy, s.Len()-list.Found)
}

func (n *inquiry) heldBy(in *registry.Instance) string {
	if n.view.HeldBy == nil {
		return ""
	}
	return n.view.HeldBy(in)
}

func (n *inquiry) threshold(list registry.Selection) {
	effect := "not in effect"
	if list.Protected {
		effect = "reached: unhealthy instances are returned as healthy"
	}
	n.fact("threshold", !list.Protected, "%g, %s", n.view.Service.ProtectThreshold, effect)
}

func (n *inquiry) clusters() string {
	return cmp.Or(strings.Join(n.q.Query.Clusters, ", "), "all clusters")
}

func (n *inquiry) registration() string {
	if n.link != "" {
		return "copied from another cluster by link " + n.link
	}
	in, text := n.Instance, "persistent"
	if in.Session != "" {
		text = "kept by a gRPC connection"
	} else if in.Ephemeral {
		text = "ephemeral, with HTTP heartbeats"
	}
	if in.Since != 0 {
		text += fmt.Sprintf(", registered %s ago%s", span(n.q.Now-in.Since), timeline.By(in.Origin))
	}
	return text
}

// health words the instance's health, with the reason if the timeline still has it.
func (n *inquiry) health() string {
	if n.Instance.Healthy {
		return "healthy"
	}
	if n.link != "" {
		return "unhealthy in the other cluster"
	}
	if c, _ := n.view.Service.Cluster(n.Instance.Cluster); !n.Instance.Ephemeral && c.Checker.Type == registry.CheckNone {
		return "unhealthy, and nothing probes it (PUT /nacos/v1/ns/health or a registration sets its health)"
	}
	for _, e := range n.Events {
		switch e.Kind {
		case timeline.Unhealthy:
			return n.dated(e)
		case timeline.Registered, timeline.Updated, timeline.Recovered:
			return "unhealthy" // older events are about an earlier outage
		}
	}
	return "unhealthy"
}

func (n *inquiry) dated(e *timeline.Event) string {
	return fmt.Sprintf("%s, %s ago", e.Summary(), span(n.q.Now-e.Time))
}

func (n *inquiry) overrideFact() {
	if o := n.Override; o != nil {
		drains := o.Enabled != nil && !*o.Enabled || o.Weight != nil && *o.Weight == 0
		n.fact("override", !drains, "%s", n.override())
	}
}

func (n *inquiry) override() string {
	o := n.Override
	text := timeline.OverrideDetail(o)
	if o.Author != "" {
		text += ", by " + o.Author
	}
	if o.Until == 0 {
		return text + ", without a time limit"
	}
	return fmt.Sprintf("%s, for another %s", text, span(o.Until-n.q.Now))
}

// beside words a value, and the client's own where an edit or an override hides it.
func beside[T comparable](shown, edited, own T) string {
	switch shown {
	case own:
		return fmt.Sprint(shown)
	case edited:
		return fmt.Sprintf("%v by an update through the Nacos API; the client registered %v", shown, own)
	}
	return fmt.Sprintf("%v by override; the client registered %v", shown, own)
}
