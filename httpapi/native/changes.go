package native

import (
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/history"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// The memory that the timeline takes for each stored event and outage, and for each line.
const eventBytes, outageBytes, lineBytes = 64, 600, 2000

// gaps has the time from which each service has lost no event, and the latest of those times among the visible ones. That is
// zero if no event from since on can be missing.
func (a *API) gaps(visible func(registry.ServiceKey) bool, since int64) (map[registry.ServiceKey]int64, time.Time) {
	from, gaps := a.State.TimelineGaps(since)
	for k, at := range gaps {
		if visible(k) {
			from = max(from, at)
		}
	}
	if from == 0 || from < since {
		return gaps, time.Time{}
	}
	return gaps, apiv1.Time(from)
}

// eventsSince lists those of a scope that the caller may read, the newest first.
func (a *API) eventsSince(c *rest.Call, scope Scope, since int64) []*timeline.Event {
	q := timeline.Query{Namespace: scope.Namespace, Grouped: scope.grouped(), Since: since}
	if !c.Admin() || scope.Group != "" || scope.Service != "" {
		readable, visible := map[registry.ServiceKey]bool{}, scope.visible(c)
		q.MayRead = func(k registry.ServiceKey) bool {
			may, known := readable[k]
			if !known {
				may = visible(k)
				readable[k] = may
			}
			return may
		}
	}
	return a.Inspector.Events(q)
}

type changeQuery struct {
	Scope
	rest.Paging
	Since string `query:"since" default:"15m" doc:"An RFC 3339 time, or a duration before now."`
	Kind  string `query:"kind" enum:"rollout,instances,override,service,config,member,outage,mcp,agent" doc:"config also lists the configurations that store MCP servers and agents."`
	Fold  bool   `query:"fold" doc:"List a write of several configurations as one change, which has counts and the name of the first."`
}

func (h events) changes(c *rest.Call, q *changeQuery) (out apiv1.Changes, err error) {
	since, err := rest.Moment("since", q.Since, h.Now())
	if err != nil {
		return out, err
	}
	recent := h.eventsSince(c, q.Scope, since)
	if err := c.Request.Reserve(eventBytes * len(recent)); err != nil {
		return out, err
	}
	gaps, completeSince := h.gaps(q.visible(c), since)
	overrides := slices.DeleteFunc(h.overridesIn(c, q.Scope), func(o *registry.Override) bool { return o.Since < since })
	outages, err := h.outagesSince(c, q.Scope, since)
	if err != nil {
		return out, err
	}
	lines := slices.Concat(outages.Lines(since, h.Now().UnixMilli(), h.mayBeEmpty), history.Events(recent, gaps, outages), history.Overrides(overrides, recent))
	if err := c.Request.Reserve(lineBytes * len(lines)); err != nil {
		return out, err
	}
	if q.Service == "" {
		if lines, err = h.addConfigs(c, q, since, lines, &out); err != nil {
			return out, err
		}
		for _, m := range h.State.Members() {
			if m.Since >= since {
				lines = append(lines, history.Member(m))
			}
		}
	}
	lines = slices.DeleteFunc(lines, func(l *history.Line) bool { return !fits(q.Kind, l.Kind) })
	history.Sort(lines)
	if q.Fold {
		lines = history.FoldWrites(lines)
	}
	out.CompleteSince = completeSince
	out.Page, err = byPlace(q.Paging, lines, func(l *history.Line) apiv1.Change {
		change := l.Describe()
		if l.Only != nil {
			change.Event = new(view.Event(l.Only))
		}
		return change
	})
	return out, err
}

func (h events) outagesSince(c *rest.Call, scope Scope, since int64) (history.Outages, error) {
	var open []*outbox.Outage
	var ended []*outbox.Gap
	h.State.ReadOutbox(func(o *outbox.Outbox) { open, ended = o.Outages(), o.Gaps() })
	if err := c.Request.Reserve(outageBytes * (len(open) + len(ended))); err != nil {
		return history.Outages{}, err
	}
	open, _, ended = fallback.SwitchesSince(h.Inspector, 0).Unserved(open, ended)
	return history.NewOutages(open, ended, since, scope.visible(c)), nil
}

// mayBeEmpty reports whether a service states that it needs no instance, as a job does.
func (h events) mayBeEmpty(k registry.ServiceKey) bool {
	s := h.State.Service(k)
	return s != nil && s.MinInstances != nil && *s.MinInstances == 0
}

func (h events) addConfigs(c *rest.Call, q *changeQuery, since int64, lines []*history.Line, out *apiv1.Changes) ([]*history.Line, error) {
	state, err := h.Configs(c.Request).Local(c)
	if err != nil {
		out.Incomplete = append(out.Incomplete, "configurations are left out: "+err.Error())
		return lines, nil
	}
	var ai history.AIWrites
	for stored := range state.Stored(q.Namespace) {
		for _, v := range stored.Versions {
			if v.Time >= since && fits(q.Group, stored.Key.Group) && !stored.Repeats(v) {
				if err := c.Request.Reserve(lineBytes + len(v.Reason)); err != nil {
					return nil, err
				}
				folded := ai.Add(stored, v)
				if !folded || q.Kind == apiv1.ChangeConfig {
					lines = append(lines, history.Config(stored.Key, v))
				}
			}
		}
	}
	return append(lines, ai.Lines...), nil
}
