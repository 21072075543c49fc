package waiting

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Services is a change of some services. Those that a caller names have one namespace.
type Services struct {
	// Keys are sorted and distinct.
	Keys []registry.ServiceKey
	// Instances, unless empty, were drained or deregistered. They have the same cluster.
	Instances waits.Targets
	// Found says that this request, or an earlier one of the same wait, has found the instances.
	Found bool
}

func (s *Services) subject() apiv1.ServiceKey { return view.ServiceKey(s.Keys[0]) }

// missing leaves an instance that serves to the first look, which also names its consumers.
func (s *Services) missing(*Wait) string { return "" }

func (s *Services) aim(w *Wait) string {
	w.Request.Services = s.Keys
	w.Request.Instances = s.Instances
	return ""
}

// maxLinkServices is the limit of apiv1.LinkWait.Services.
const maxLinkServices = 256

func (s *Services) across(*Wait) (all []*apiv1.LinkWait) {
	var last *apiv1.LinkWait
	for _, key := range s.Keys {
		if last == nil || last.Namespace != key.Namespace || len(last.Services) == maxLinkServices {
			last = &apiv1.LinkWait{Namespace: key.Namespace}
			for _, target := range s.Instances {
				last.Instances = append(last.Instances, targetText(target))
				last.InCluster = target.Cluster
			}
			all = append(all, last)
		}
		last.Services = append(last.Services, key.Grouped)
	}
	return all
}

func targetText(target registry.Address) string {
	if target.Port == 0 {
		return target.IP
	}
	return hostPort(target)
}

func (s *Services) holds(w *Wait) (waits.Part, error) {
	if len(s.Instances) == 0 { // nothing can undo "all changes so far"
		return waits.Proved(), nil
	}
	looked := len(w.result.Members) > 0
	if why := s.unknown(w); why != "" && looked {
		return unknownInstance(why), nil
	}
	if len(w.Links.LentTo(s.Keys[0].Namespace)) == 0 { // the last look has just read the services linearizably
		return waits.Proved(), nil
	}
	if err := CatchUp(w.Call); err != nil {
		return waits.Part{}, err
	}
	return s.stayedAway(w), nil
}

// stayedAway checks that no instance has returned since the wait began. One cluster may have been done by then.
func (s *Services) stayedAway(w *Wait) waits.Part {
	callable := func(in *registry.Instance) bool { return consumers.Listed(in) && s.Instances.Has(in.Address) }
	returned := func(c consumers.Change) bool {
		return c.At.After(w.began) && slices.ContainsFunc(c.Changes, func(e notify.InstanceEvent) bool { return callable(e.Before) })
	}
	part := waits.Proved()
	for _, key := range s.Keys {
		history := w.history(key)
		present := slices.Concat(history.Hidden, cmp.Or(history.Service, new(registry.Service)).Instances())
		if i := slices.IndexFunc(present, callable); i >= 0 {
			return waits.Refuted(w.served(present[i].In(key)))
		}
		if slices.ContainsFunc(history.Changes, returned) {
			part = waits.Pending("an instance was available again during the propagation check")
		}
		if slices.ContainsFunc(history.Changes, func(c consumers.Change) bool { return c.Skipped && c.At.After(w.began) }) {
			part = waits.Pending("this node has skipped some changes during the propagation check")
		}
	}
	return part
}

// served says what has brought an instance back, with its events from the end of its drain or from its removal on.
func (w *Wait) served(k registry.InstanceKey) string {
	text := fmt.Sprintf("%s of %s is available", hostPort(k.Address()), topology.Label(k.Service))
	if !w.Call.MayRead(k.Service) {
		return text + ": it is registered and enabled"
	}
	if source := fallback.From(w.State.Service(k.Service)); source != "" && !consumers.Listed(w.State.Instance(k)) {
		return text + ": it comes from a fallback to " + source + ", so drain it there"
	}
	var story []string
	events := w.Events(timeline.Query{Namespace: k.Service.Namespace, Grouped: k.Service.Grouped, Cluster: k.Cluster, IP: k.IP, Port: k.Port})
	for i, e := range events {
		values, _, _ := strings.Cut(e.Detail, " (")
		endsDrain := e.Kind == timeline.OverrideCleared && strings.Contains(values, "enabled false")
		story = slices.Insert(story, 0, e.Summary())
		wasDrained := i+1 < len(events) && events[i+1].Kind == timeline.OverrideSet && strings.Contains(events[i+1].Detail, "enabled false")
		if endsDrain || wasDrained || e.Kind.Removal() || strings.Contains(values, "enabled false ->") {
			return text + " again: " + strings.Join(story, "; then ")
		}
	}
	if k.Cluster != registry.DefaultCluster { // a request that names no cluster has missed it
		return text + ": it is registered and enabled in the cluster " + k.Cluster + ", and no drain is in force there"
	}
	return text + ": it is registered and enabled, and no drain is in force"
}

func hostPort(a registry.Address) string {
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port)))
}
