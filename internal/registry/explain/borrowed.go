package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// borrowed answers for a service whose consumers get the instances of a source. own is the answer as if it borrowed nothing.
func borrowed(own Answer, v View, q Question, source registry.ServiceKey) Answer {
	// The Chinese console of each release finds the source after "borrowed from".
	fact := Fact{Check: "fallback", OK: true, Detail: fmt.Sprintf("no own instance is available, so the service falls back to the list borrowed from %s", source)}
	note := fmt.Sprintf(" The service falls back to %s.", source)
	lent := atSource(v, q, source)
	switch {
	case q.IP == "":
		failed := slices.DeleteFunc(own.Facts[2:], func(f Fact) bool { return f.OK || v.Service.Len() == 0 || f.Check == "threshold" })
		own.Facts, own.NearMisses = own.Facts[:2+len(failed)], nil
		own.Returned, own.Verdict, own.Summary = lent.Returned, lent.Verdict, lent.Summary
	case lent.Instance != nil && (own.Instance == nil || lent.Returned && own.Instance.Address == lent.Instance.Address):
		// The instance and its override belong to the source's key.
		lent.Instance, lent.Override, lent.NearMisses = nil, nil, nil
		lent.Facts, lent.Summary = slices.Concat(own.Facts[:2], []Fact{fact}, lent.Facts[2:]), lent.Summary+note
		return lent
	case own.Returned:
		own.Returned, own.Verdict, own.Summary = false, FailedOver, fmt.Sprintf("%s is not returned: it is unhealthy or has no weight.", q.subject())
		own.Facts, fact.OK = slices.DeleteFunc(own.Facts, func(f Fact) bool { return f.Check == "threshold" }), false
	}
	own.Facts, own.Summary = append(own.Facts, fact), own.Summary+note
	return own
}

// atSource answers from the borrowed list. A caller who may not read the source learns only what a consumer gets.
func atSource(v View, q Question, source registry.ServiceKey) Answer {
	if v.Source != nil && q.IP != "" && q.mayRead(source) {
		q.Service = source
		return explainOwn(*v.Source, q)
	}
	n := &inquiry{q: q, view: View{Service: v.Service.Served()}, Answer: Answer{Facts: make([]Fact, 2)}, link: q.Mirrors[source.Namespace].Link}
	list := q.list(n.view.Service)
	i := slices.IndexFunc(list.Hosts, func(h registry.Selected) bool { return q.names(h.Address) })
	switch {
	case q.IP == "":
		enabled := slices.DeleteFunc(slices.Clone(n.view.Service.Instances()), func(in *registry.Instance) bool { return !in.Enabled })
		n.view.Service = registry.Assemble(*n.view.Service, enabled)
		list.Found = q.list(n.view.Service).Found
		n.service(list)
	case i >= 0:
		bare := &registry.Instance{Spec: list.Hosts[i].Spec}
		list.Hosts[i].Instance = bare
		n.instance(bare, list)
		n.Facts = slices.DeleteFunc(n.Facts, func(f Fact) bool { return f.Check == "instance" || f.Check == "threshold" })
	}
	return n.Answer
}

// unusedFallback says why a service with a fallback borrows nothing.
func unusedFallback(v View) Fact {
	sources, serves := strings.Join(v.Sources, ", "), func(in *registry.Instance) bool { return in.Healthy && in.Enabled && in.Weight > 0 }
	if v.Service != nil && slices.ContainsFunc(v.Service.Instances(), serves) {
		return Fact{Check: "fallback", OK: true, Detail: "an own instance is available, which hides those of " + sources}
	}
	return Fact{Check: "fallback", Detail: "no instance is available in " + sources}
}
