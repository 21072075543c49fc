package consumers

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/timeline"
)

// Past is what the timeline says of one instance in an earlier list. Nodes keep no such lists.
type Past struct {
	// Known is false if the timeline does not reach back that far.
	Known  bool
	Listed bool
	// Missed is the instance's first event after that list, nil if it has had none.
	Missed *timeline.Event
}

// PastOf looks at an address in the list of a revision. now is its instance, nil if there is none, and events are all
// of its service, the newest first.
func PastOf(a registry.Address, now *registry.Instance, events []*timeline.Event, revision uint64) Past {
	var before, after []*timeline.Event // the nearest first
	for _, e := range events {
		switch {
		case e.Address != a:
		case e.Index <= revision:
			before = append(before, e)
		default:
			after = append(after, e)
		}
	}
	slices.Reverse(after)
	var p Past
	if len(after) > 0 {
		p.Missed = after[0]
	}
	if len(events) >= timeline.PerService && len(before) == 0 && (len(after) >= timeline.PerKey || events[len(events)-1].Index > revision) {
		return p
	}
	p.Known = true
	if wasRegistered(now, after) {
		enabled, overridden := overrideOf(now, before, after)
		p.Listed = enabled || !overridden && wasEnabled(now, before, after)
	}
	return p
}

func wasRegistered(now *registry.Instance, after []*timeline.Event) bool {
	for _, e := range after {
		if e.Kind == timeline.Registered || e.Kind.Removal() {
			return e.Kind.Removal()
		}
	}
	return now != nil
}

func aboutOverride(e *timeline.Event) bool {
	return e.Kind == timeline.OverrideSet || e.Kind == timeline.OverrideCleared
}

// overrideOf is the value that an override gave to enabled, if any did.
func overrideOf(now *registry.Instance, before, after []*timeline.Event) (enabled, overridden bool) {
	last, next := slices.IndexFunc(before, aboutOverride), slices.IndexFunc(after, aboutOverride)
	detail := ""
	switch {
	case next >= 0 && after[next].Kind == timeline.OverrideCleared:
		detail = after[next].Detail
	case last >= 0 && before[last].Kind == timeline.OverrideSet:
		detail = before[last].Detail
	case next < 0 && now != nil && now.Override() != nil:
		detail = timeline.OverrideDetail(now.Override())
	}
	values, _, _ := strings.Cut(detail, " (")
	return strings.Contains(values, "enabled true"), strings.Contains(values, "enabled ")
}

// wasEnabled is the value of the registration and its edit. The texts of details are part of the stored format.
func wasEnabled(now *registry.Instance, before, after []*timeline.Event) bool {
	for _, e := range after {
		if e.Kind.Removal() {
			now = nil
			break
		}
		if !aboutOverride(e) && strings.Contains(e.Detail, "enabled ") {
			return strings.Contains(e.Detail, "enabled true ->")
		}
	}
	if now != nil {
		return now.Edited().Enabled
	}
	for _, e := range before {
		if e.Kind == timeline.Registered {
			break
		}
		if !aboutOverride(e) && strings.Contains(e.Detail, "enabled ") {
			return strings.Contains(e.Detail, "enabled false ->")
		}
	}
	return true
}
