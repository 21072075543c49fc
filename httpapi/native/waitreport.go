package native

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

const (
	// keepsOldList is the warning for a list that has become empty, and mayKeepOldList the one where the wait has allowed for the SDKs' defaults.
	keepsOldList = "The list is empty for some consumers, or nothing in it serves. The Go, Python and Node.js SDKs, and Java with " +
		"namingPushEmptyProtection, may acknowledge such a list but keep calling the instances that they had."
	mayKeepOldList = "Nothing serves in the service, or in one of its clusters. Java with namingPushEmptyProtection and " +
		"rollcall's client with ProtectEmpty then keep calling the instances that they had, which a node cannot see."
)

// waitReport puts the result of a wait into words, with no more than its caller may read.
type waitReport struct {
	api     *API
	call    *rest.Call
	request *waits.Request
	// selected says that a selector has found the services. The caller has not named them, and may not be allowed to read them.
	selected bool
	*waits.Result
}

func (r waitReport) rollout(limit int) apiv1.Rollout {
	out := apiv1.Rollout{
		ServiceKey: view.ServiceKey(r.request.Services[0]), Done: r.Done(), Failure: r.failure(), Revision: r.Want.Revision,
		Total: r.Current + len(r.Consumers), Current: r.Current, Behind: []apiv1.Subscriber{}, LeftOutTotal: len(r.LeftOut),
		Incomplete: r.Incomplete, Lost: r.Lost,
	}
	if !r.Failed() {
		out.Warnings = slices.Concat(r.aboutServices(out.Total+out.LeftOutTotal), r.unseen(limit))
	}
	names := r.api.view(r.call)
	describe := func(c consumers.Consumer, as waits.Exclusion) apiv1.Subscriber {
		s := view.Consumer(c, r.api.State.Service(c.Service), false)
		s.Application, s.LeftOutAs = names.Consumer(new(topology.PeerOf(&c.Identity)), c.Service.Namespace).Text, string(as)
		return s
	}
	slices.SortFunc(r.Consumers, func(a, b consumers.Consumer) int { return a.Addr.Compare(b.Addr) })
	for _, c := range r.Consumers {
		if len(out.Behind) < limit && names.MayRead(c.Service) {
			out.Behind = append(out.Behind, describe(c, ""))
		}
	}
	// Each kind has the limit to itself, so that the exits of a rollout cannot hide a silent consumer.
	slices.SortFunc(r.LeftOut, func(a, b waits.LeftOut) int { return cmp.Or(cmp.Compare(a.As, b.As), a.Addr.Compare(b.Addr)) })
	named := map[waits.Exclusion]int{}
	for _, c := range r.LeftOut {
		if named[c.As] < limit && names.MayRead(c.Service) {
			named[c.As]++
			out.LeftOut = append(out.LeftOut, describe(c.Consumer, c.As))
		}
	}
	return out
}

func (r waitReport) failure() string {
	switch {
	case len(r.Served) > 0 && r.selected:
		return "consumers get an instance that the selector matches"
	case len(r.Served) > 0:
		return r.served(r.Served[0])
	case r.Failed():
		return fmt.Sprintf("the list is empty for %d of the consumers, whose SDK (Go, Python or Node.js) by default ignores an empty list "+
			"and keeps calling the old instances: start another instance first, or leave them out", r.Stuck)
	}
	return ""
}

// served says what has brought an instance back, with its events from the end of its drain or from its removal on.
func (r waitReport) served(k registry.InstanceKey) string {
	text := fmt.Sprintf("%s of %s is served", hostPort(k.Address()), topology.Label(k.Service))
	if !r.call.MayRead(k.Service) {
		return text + ": it is registered and enabled"
	}
	if source := fallback.From(r.api.State.Service(k.Service)); source != "" && !consumers.Listed(r.api.State.Instance(k)) {
		return text + ": it is borrowed from " + source + ", so drain it there"
	}
	var story []string
	events := r.api.Inspector.Events(timeline.Query{Namespace: k.Service.Namespace, Grouped: k.Service.Grouped, Cluster: k.Cluster, IP: k.IP, Port: k.Port})
	for i, e := range events {
		values, _, _ := strings.Cut(e.Detail, " (")
		endsDrain := e.Kind == timeline.OverrideCleared && strings.Contains(values, "enabled false")
		story = slices.Insert(story, 0, e.Summary())
		wasDrained := i+1 < len(events) && events[i+1].Kind == timeline.OverrideSet && strings.Contains(events[i+1].Detail, "enabled false")
		if endsDrain || wasDrained || e.Kind.Removal() || strings.Contains(values, "enabled false ->") {
			return text + " again: " + strings.Join(story, "; then ")
		}
	}
	return text + ": it is registered and enabled, and no drain is in force"
}

func hostPort(a registry.Address) string {
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port)))
}

func (r waitReport) aboutServices(consumers int) (warnings []string) {
	if r.selected {
		return r.aboutSelected(consumers)
	}
	for _, key := range r.request.Services {
		var warning string
		switch service := r.api.State.Service(key); {
		case service != nil && slices.Contains(r.Unknown, key):
			warning = "No such instance is known, so the wait was for all changes so far: check its address and cluster."
		case service == nil && len(r.request.Services) > 1:
			warning = "This service does not exist: check its name, group and namespace."
		case service == nil && consumers == 0:
			warning = "This service does not exist, and nobody asks for it: check its name, group and namespace."
		case consumers == 0, !r.emptied(key):
			continue
		case r.request.Removes():
			warning = mayKeepOldList
		default:
			warning = keepsOldList
		}
		if len(r.request.Services) > 1 {
			warning = topology.Label(key) + ": " + warning
		}
		warnings = append(warnings, warning)
	}
	return warnings
}

// aboutSelected has one warning for all services, since there may be thousands.
func (r waitReport) aboutSelected(consumers int) []string {
	if consumers == 0 || !r.request.Removes() && !r.request.Switched || !slices.ContainsFunc(r.request.Services, r.emptied) {
		return nil
	}
	return []string{strings.Replace(mayKeepOldList, "the service", "some service", 1)}
}

// emptied goes by the borrowers of a mirror, since consumers ask for those.
func (r waitReport) emptied(key registry.ServiceKey) bool {
	empty := func(k registry.ServiceKey) bool { return leavesNothing(r.api.State.Service(k)) }
	if borrowers := slices.Collect(r.api.fallbacks().Borrowers(key)); len(borrowers) > 0 && r.api.isMirror(key.Namespace) {
		return slices.ContainsFunc(borrowers, empty)
	}
	return empty(key)
}

// unseen says which consumers may hide from this wait.
func (r waitReport) unseen(limit int) (warnings []string) {
	if len(r.Shared) > 0 {
		var names []string
		for _, c := range r.Shared {
			if len(names) < limit && r.call.MayRead(c.Service) {
				names = append(names, fmt.Sprintf("%s (%s)", c.Addr.Addr(), c.Agent))
			}
		}
		slices.Sort(names)
		text := fmt.Sprintf("Several processes may hide behind %d of the pollers, and one that polls later than the others still has its old list", len(r.Shared))
		warnings = append(warnings, strings.TrimSuffix(text+": "+strings.Join(slices.Compact(names), ", "), ": ")+".")
	}
	if r.Idle > 0 && r.request.Removes() {
		warnings = append(warnings, fmt.Sprintf("Go and Python clients that do not subscribe: %d. "+
			"Without NotLoadCacheAtStart or load_cache_at_start(False), one may use the list from its disk cache.", r.Idle))
	}
	// Programs that were written for 1.1.0 show warnings, but do not know leftOut.
	if !r.request.Removes() && slices.ContainsFunc(r.LeftOut, func(c waits.LeftOut) bool { return c.As == waits.Exited || c.As == waits.SingleRead }) {
		warnings = append(warnings, "Pollers that have exited, or single reads by curl or a browser, were left out.")
	}
	if len(r.Forgetful) > 0 {
		warnings = append(warnings, "Clients that are reconnecting may be missing, and pollers that are shared, refused or gone may not be recognized. "+
			"These members run 1.1.0, or have had too many connections end: "+strings.Join(r.Forgetful, ", ")+".")
	}
	return warnings
}

// leavesNothing reports whether a list, which may be nil, has no serving instance, or a cluster whose instances are all disabled.
func leavesNothing(s *registry.Service) bool {
	s = s.Served()
	if s == nil {
		return true
	}
	_, serving := totalTraffic(s.Instances())
	return serving == 0 || slices.ContainsFunc(s.Clusters, func(c registry.Cluster) bool {
		all := s.InCluster(c.Name)
		return len(all) > 0 && !slices.ContainsFunc(all, func(in *registry.Instance) bool { return in.Enabled })
	})
}
