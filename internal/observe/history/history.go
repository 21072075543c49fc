// Package history makes one timeline of what the state keeps about outages, instances, overrides, configurations and members. It is pure.
package history

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// pause is the time without an event that ends a run of a service's events.
const pause = 2 * time.Minute

// Line is a change with what it is sorted by. Most lines are never shown, so the rest waits for Describe.
type Line struct {
	apiv1.Change
	// Only is its one event, if it has no more.
	Only *timeline.Event

	counts [timeline.KindEnd]int32
	began  int64
	// left has the addresses that its events have removed, and renewed says that one of its registrations has lasted.
	left    []registry.Address
	renewed bool
	// written is zero unless the line is that of a configuration.
	written Written
}

// isRollout reports whether instances have made way for others. One that has crashed did not.
func (l *Line) isRollout() bool {
	return len(l.left) > 0 && l.renewed && l.counts[timeline.Evicted]+l.counts[timeline.Disconnected] == 0
}

// fold adds the next older event of a run.
func (l *Line) fold(e *timeline.Event) {
	l.began = e.Time
	switch l.counts[e.Kind]++; {
	case e.Kind.Removal():
		l.left = append(l.left, e.Address)
	case e.Kind == timeline.Registered && !slices.Contains(l.left, e.Address):
		l.renewed = true
	}
}

func serviceLine(kind string, k registry.ServiceKey, at int64) *Line {
	key := topology.Key(k)
	return &Line{Change: apiv1.Change{Time: apiv1.Time(at), Kind: kind, Namespace: key.Namespace, Group: key.Group, Name: key.Service}}
}

// Events folds each run of a service's instance events into one line. What people did keeps
// lines of its own. events are the newest first, and gaps has the time from which a service has lost none, if it has lost any.
// The end of an outage begins a new run, and neither the run before nor the one after is a rollout.
func Events(events []*timeline.Event, gaps map[registry.ServiceKey]int64, outages Outages) (lines []*Line) {
	runs := map[registry.ServiceKey]*Line{}
	for _, e := range events {
		kind, l := kindOf(e), runs[e.Service]
		folds := kind == apiv1.ChangeInstances && !byPerson(e)
		if !folds || l == nil || l.began-e.Time > pause.Milliseconds() || outages.endBetween(e.Service, e.Time, l.began) {
			l = serviceLine(kind, e.Service, e.Time)
			l.Only = e
			lines = append(lines, l)
			if folds {
				runs[e.Service] = l
			}
		} else {
			l.Only = nil
		}
		l.fold(e)
		l.Kind = kind
		if l.isRollout() && !outages.touch(e.Service, l.began, l.Time.UnixMilli()) {
			l.Kind = apiv1.ChangeRollout
		}
		l.Partial = folds && gaps[e.Service] >= e.Time
	}
	return lines
}

// byPerson tells a person's request from an application's, which gives no reason and uses neither a browser nor the command line.
// Stop hooks use curl too, but seldom with a person's account.
func byPerson(e *timeline.Event) bool {
	if e.Reason != "" {
		return true
	}
	if e.Cause != timeline.ByRequest || e.Origin == nil {
		return false
	}
	program, _, _ := strings.Cut(e.Origin.Agent, "/")
	switch program {
	case "Mozilla", "rollcall-cli":
		return true
	case "curl":
		return e.Origin.User != "" && !strings.HasPrefix(e.Origin.User, "token:")
	}
	return false
}

func kindOf(e *timeline.Event) string {
	switch {
	case e.Kind == timeline.OverrideSet, e.Kind == timeline.OverrideCleared && e.Cause != timeline.ByDeregistration, e.Kind == timeline.Edited:
		return apiv1.ChangeOverride
	case e.Address == registry.Address{}:
		return apiv1.ChangeService
	}
	return apiv1.ChangeInstances
}

// Describe completes a line, except for its Event.
func (l *Line) Describe() apiv1.Change {
	c := l.Change
	if e := l.Only; e != nil {
		c.Action, c.Summary = e.Kind.String(), strings.TrimSpace(address(e.Address)+" "+e.Summary())
		c.Reason = e.Reason
		if e.Origin != nil {
			c.Author = cmp.Or(e.Origin.User, e.Origin.Addr)
		}
	}
	if c.Outage != nil {
		c.Summary = outageSummary(c.Outage)
	}
	if c.Summary != "" {
		return c
	}
	c.Began, c.Counts = apiv1.Time(l.began), map[string]int{}
	var parts []string
	for kind := timeline.Registered; kind < timeline.KindEnd; kind++ {
		if n := int(l.counts[kind]); n > 0 {
			c.Counts[kind.String()] = n
			parts = append(parts, fmt.Sprint(n, " ", strings.ReplaceAll(kind.String(), "-", " ")))
		}
	}
	if c.Summary = strings.Join(parts, ", "); c.Partial {
		c.Summary = "at least " + c.Summary
	}
	if took := c.Time.Sub(c.Began).Round(time.Second); took > 0 {
		c.Summary += " within " + took.String()
	}
	return c
}

func address(a registry.Address) string {
	if a.IP == "" {
		return ""
	}
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port)))
}

// Overrides has a line for each override in force whose event a rollout has pushed out of the timeline.
func Overrides(overrides []*registry.Override, events []*timeline.Event) (lines []*Line) {
	if len(overrides) == 0 {
		return nil
	}
	known := map[registry.InstanceKey]bool{}
	for _, e := range events {
		if e.Kind == timeline.OverrideSet {
			known[e.In(e.Service)] = true
		}
	}
	for _, o := range overrides {
		if !known[o.Key] {
			l := serviceLine(apiv1.ChangeOverride, o.Key.Service, o.Since)
			l.Only = &timeline.Event{Index: o.Revision, Time: o.Since, Service: o.Key.Service, Address: o.Key.Address(), Kind: timeline.OverrideSet,
				Origin: &registry.Origin{User: o.Author}, Detail: timeline.OverrideDetail(o)}
			lines = append(lines, l)
		}
	}
	return lines
}

var causes = map[config.CauseKind]struct{ action, words string }{
	config.RolledBack: {"rollback", "rolled back to revision %d"}, config.Promoted: {"promote", "promoted from the gray revision %d"},
	config.Restored: {"restore", "restored from revision %d"}, config.Cloned: {"clone", "cloned from revision %d"},
}

// Config is the line of a configuration's version.
func Config(k config.Key, v *config.Version) *Line {
	l := &Line{Change: apiv1.Change{
		Time: apiv1.Time(v.Time), Kind: apiv1.ChangeConfig, Namespace: k.Namespace, Group: k.Group, Name: k.DataID,
		Gray: v.Gray.Name, Revision: v.Revision, From: v.Cause.From,
	}}
	l.written = Written{k, v}
	action, words := "publish", fmt.Sprint("published as revision ", v.Revision)
	if cause, special := causes[v.Cause.Kind]; v.Deleted() {
		action, words = "delete", "deleted"
	} else if special {
		action, words = cause.action, fmt.Sprintf(cause.words, v.Cause.From)
	}
	if l.Gray != "" {
		words = "gray content " + l.Gray + " " + words
	}
	l.tell(action, words, v)
	return l
}

// tell says what a version has done, who wrote it and why.
func (l *Line) tell(action, words string, v *config.Version) {
	l.Action, l.Author, l.Reason = action, cmp.Or(v.Author.User, v.Author.Addr), v.Reason
	l.Summary = words + timeline.By(&v.Author)
	if v.Reason != "" {
		l.Summary += ": " + v.Reason
	}
}

// Member is the line of a member's last change of state.
func Member(m roster.Record) *Line {
	summary := "became a " + m.State.String()
	if m.State == roster.Demoted || m.State == roster.Removed {
		summary = "was " + m.State.String()
	}
	return &Line{Change: apiv1.Change{Time: apiv1.Time(m.Since), Kind: apiv1.ChangeMember, Name: m.ID, Action: m.State.String(), Summary: summary}}
}

// Sort puts the newest first.
func Sort(lines []*Line) {
	slices.SortStableFunc(lines, func(a, b *Line) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(b.Revision, a.Revision)) })
}
