package native

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
)

// maxHoldings bounds the consumers at one address that an explanation describes.
const maxHoldings = 20

// addHoldings says whether the consumers at an address have what a question names.
func (a *API) addHoldings(c *rest.Call, out *apiv1.Explanation, q explain.Question, address string) {
	filter := consumersAt(address)
	census := a.Reach.Census(c, consumers.Query{Services: []registry.ServiceKey{q.Service}}, filter)
	found := slices.DeleteFunc(census.Consumers, func(one consumers.Consumer) bool { return !filter.Locates(&one.Identity) })
	slices.SortFunc(found, func(a, b consumers.Consumer) int { return a.Addr.Compare(b.Addr) })
	for _, one := range found[:min(len(found), maxHoldings)] {
		out.Consumers = append(out.Consumers, a.holding(one, q))
	}
	out.Incomplete = census.Incomplete
}

func (a *API) holding(c consumers.Consumer, q explain.Question) apiv1.Holding {
	history := a.Reach.History(c.Service)
	service, current := history.Service, history.Assess(&c, time.Now())
	h := apiv1.Holding{Consumer: view.Consumer(c, service, current), Has: apiv1.HasUnknown}
	q.Query.Clusters, q.V2 = registry.SplitClusters(c.Clusters), q.V2 || c.Protocol == consumers.GRPC
	now := a.Inspector.Explain(q)
	subject, list := "an instance", "it has the current list"
	switch {
	case current:
		h.Has = yesOrNo(now.Returned)
		if service == nil || len(registry.SelectV2(service, q.Query).Hosts) == 0 {
			list += ", which is empty; some SDKs then keep the last one that was not"
		}
	case c.Holds.List == consumers.List{}:
		list = "it has not been sent a list here (" + reasonText(c.Why) + "), and may have an earlier one"
	default:
		list = fmt.Sprintf("it has been behind for %v (%s)", time.Since(h.Consumer.Since).Round(time.Second), reasonText(c.Why))
		held, known := history.Held(&c)
		if named := (waits.Targets{{IP: q.IP, Port: q.Port}}); known && q.IP != "" {
			h.Has = yesOrNo(slices.ContainsFunc(held, func(in *registry.Instance) bool { return named.Has(in.Address) }))
			list += firstMissed(now, c.Holds.Revision)
		} else if q.IP != "" && c.Holds.Revision < history.Oldest() {
			list += ", and this node does not remember a list that old"
		}
	}
	if q.IP != "" {
		subject = "the instance"
	}
	verb := map[string]string{apiv1.HasYes: "has", apiv1.HasNo: "does not have", apiv1.HasUnknown: "may or may not have"}[h.Has]
	h.Summary = fmt.Sprintf("The consumer at %s %s %s: %s.", h.Consumer.Address, verb, subject, list)
	return h
}

// firstMissed names an instance's first event after a revision, if the timeline has one.
func firstMissed(now explain.Answer, revision uint64) string {
	for _, e := range slices.Backward(now.Events) {
		if e.Index > revision && e.IP != "" {
			return ", and its list is from before this event: " + e.Summary()
		}
	}
	return ""
}

func yesOrNo(has bool) string {
	if has {
		return apiv1.HasYes
	}
	return apiv1.HasNo
}

func reasonText(r consumers.Reason) string { return apiv1.ReasonText(string(r)) }
