package waiting

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

const (
	// keepsOldList is the warning for a list that has become empty, and mayKeepOldList the one where the wait has allowed for the SDKs' defaults.
	keepsOldList = "The list is empty for some consumers, or has no available instance. The Go, Python, Node.js and Rust SDKs, and Java with " +
		"namingPushEmptyProtection, may acknowledge such a list but keep calling the instances that they had."
	mayKeepOldList = "No instance is available in the service, or in one of its clusters. Java with namingPushEmptyProtection and " +
		"rollcall's client with ProtectEmpty then keep calling the instances that they had, which a node cannot see."
	wasEmpty = "A service that the standing drain covers has no instance. Consumers that ignore an empty list, as the Go, Python, Node.js " +
		"and Rust SDKs do, may still call the instances that it had, and were not waited for."
	dubboDelays = "Dubbo's consumers may apply a new list up to 5 s after their SDK has it (delay-notification), which a node cannot see."
)

func (r report) aboutServices(consumers int) (warnings []string) {
	if r.selected {
		return r.aboutSelected(consumers)
	}
	for _, key := range r.Request.Services {
		var warning string
		switch service := r.State.Service(key); {
		case r.crossed && service == nil:
			continue
		case !r.crossed && service != nil && len(r.Request.Services) > 1 && slices.Contains(r.Unknown, key):
			warning = "No such instance is known in this service: check its address and cluster."
		case service == nil && len(r.Request.Services) > 1:
			warning = "This service does not exist: check its name, group and namespace."
		case service == nil && consumers == 0:
			warning = "This service does not exist, and nobody asks for it: check its name, group and namespace."
		case service == nil && r.Request.Removes():
			warning = "This service does not exist: check its name, group and namespace. " + mayKeepOldList
		case consumers == 0, !r.emptied(key):
			continue
		case r.Request.Removes():
			warning = mayKeepOldList
		default:
			warning = keepsOldList
		}
		if len(r.Request.Services) > 1 {
			warning = topology.Label(key) + ": " + warning
		}
		warnings = append(warnings, warning)
	}
	return warnings
}

func targetsText(targets waits.Targets) string {
	return strings.Join(rest.Map(targets, targetText), ", ")
}

// aboutSelected has one warning for all services, since there may be thousands.
func (r report) aboutSelected(consumers int) []string {
	if consumers == 0 || !r.Request.Removes() && !r.Request.Switched || !slices.ContainsFunc(r.Request.Services, r.emptied) {
		return nil
	}
	return []string{strings.Replace(mayKeepOldList, "the service", "some service", 1)}
}

// emptied goes by the borrowers of a mirror, since consumers ask for those.
func (r report) emptied(key registry.ServiceKey) bool {
	empty := func(k registry.ServiceKey) bool { return leavesNothing(r.State.Service(k)) }
	if borrowers := slices.Collect(r.Fallbacks().Borrowers(key)); len(borrowers) > 0 && r.Links.IsMirror(key.Namespace) {
		return slices.ContainsFunc(borrowers, empty)
	}
	return empty(key)
}

// unseen says which consumers may hide from this wait.
func (r report) unseen() (warnings []string) {
	if r.bridged() {
		warnings = append(warnings, bridgeWarning)
	}
	if len(r.Shared) > 0 {
		var names []string
		for _, c := range r.Shared {
			if len(names) < r.Limit && r.Call.MayRead(c.Service) {
				names = append(names, fmt.Sprintf("%s (%s)", c.Addr.Addr(), c.Agent))
			}
		}
		slices.Sort(names)
		text := fmt.Sprintf("Several processes may hide behind %d of the pollers, and one that polls later than the others still has its old list", len(r.Shared))
		warnings = append(warnings, strings.TrimSuffix(text+": "+strings.Join(slices.Compact(names), ", "), ": ")+".")
	}
	if r.Idle > 0 && r.Request.Removes() {
		warnings = append(warnings, fmt.Sprintf("Go and Python clients that do not subscribe: %d. "+
			"Without NotLoadCacheAtStart or load_cache_at_start(False), one may use the list from its disk cache.", r.Idle))
	}
	if r.Unacknowledged > 0 && r.Request.Removes() {
		warnings = append(warnings, fmt.Sprintf("Pollers and watches that count without an acknowledgement: %d. "+
			"One whose last response was lost still has its old list.", r.Unacknowledged))
	}
	if r.Current > 0 && r.Request.Removes() && slices.ContainsFunc(r.Request.Services, isDubboInterface) {
		warnings = append(warnings, dubboDelays)
	}
	// For programs that show the warnings, but do not read leftOut.
	if !r.Request.Removes() && slices.ContainsFunc(r.LeftOut, func(c waits.LeftOut) bool { return c.As == waits.Exited || c.As == waits.SingleRead }) {
		warnings = append(warnings, "Pollers that have exited, or single reads by curl or a browser, were left out.")
	}
	return warnings
}

func isDubboInterface(k registry.ServiceKey) bool { return strings.HasPrefix(k.Name(), "providers:") }

// aboutMembers names the members that cannot tell of all their consumers.
func (r report) aboutMembers() (warnings []string) {
	if slices.ContainsFunc(r.Members, waits.Part.IsLost) {
		warnings = append(warnings, "If a node that does not respond still runs, its consumers may keep their old list, "+
			"and a Java 1.x client can get an old list from it until its next poll.")
	}
	if len(r.Crashed) > 0 {
		warnings = append(warnings, "Consumers that have not subscribed again may still have an old list, and cannot be named. "+
			"These members have lost track of them within the last hour, as in a crash or a removal: "+strings.Join(r.Crashed, ", ")+".")
	}
	if len(r.Crowded) > 0 {
		warnings = append(warnings, "More consumers may have vanished than are named. "+
			"These members have had no room for all of the last hour: "+strings.Join(r.Crowded, ", ")+".")
	}
	if len(r.Forgetful) > 0 {
		warnings = append(warnings, "Clients that are reconnecting may be missing, and pollers that are shared, refused or gone may not be recognized. "+
			"These members have had too many connections end: "+strings.Join(r.Forgetful, ", ")+".")
	}
	return warnings
}

// leavesNothing reports whether a list, which may be nil, has no serving instance, or a cluster whose instances are all disabled.
func leavesNothing(s *registry.Service) bool {
	s = s.Served()
	if s == nil {
		return true
	}
	return topology.Serving(s) == 0 || slices.ContainsFunc(s.Clusters, func(c registry.Cluster) bool {
		all := s.InCluster(c.Name)
		return len(all) > 0 && !slices.ContainsFunc(all, func(in *registry.Instance) bool { return in.Enabled })
	})
}

// aboutNamespace gives the ids of the namespaces that have a wait's namespace as their display name, if the caller may see them.
func (w *Wait) aboutNamespace(namespace string) []string {
	ids := slices.DeleteFunc(mistakes.NamespacesNamed(w.State.Namespaces(), namespace), w.hides)
	if w.crossed || len(ids) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%q is the name of the namespace with the id %s, and requests take the id.", namespace, strings.Join(ids, " or "))}
}

// hides reports whether the caller may read neither a whole namespace nor any of its services.
func (w *Wait) hides(namespace string) bool {
	readable := func(s *registry.Service) bool { return w.Call.MayRead(s.Key) }
	return !w.Call.May(auth.Read, auth.Namespace(namespace)) && !slices.ContainsFunc(w.State.Services(namespace), readable)
}

// missesSomething reports whether the wait names an unknown instance, or a service without any.
func (r report) missesSomething() bool {
	empty := func(k registry.ServiceKey) bool {
		s := r.State.Service(k).Served()
		return s == nil || s.Len() == 0
	}
	return len(r.Unknown) > 0 || slices.ContainsFunc(r.Request.Services, empty)
}
