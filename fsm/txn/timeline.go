package txn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Timeline records events, from command.LevelOperations on. Instances and Overrides record their
// own changes; a command only says why they happen.
type Timeline struct {
	// Cause is that of the changes that follow. Each command starts with timeline.ByRequest.
	Cause timeline.Cause
	// Bulk leaves out the events of instances, while a command records one for their service.
	Bulk bool

	tx       *Tx
	origin   *registry.Origin
	reason   string                   // of the current command
	ages     []uint32                 // of the items of the current command
	silentMs uint32                   // of the current item
	counts   [timeline.KindEnd]uint32 // of the current entry
}

// From names who is behind the changes that follow.
func (l *Timeline) From(o registry.Origin) {
	if l.origin == nil || *l.origin != o {
		o = o.Clean()
		l.origin = l.tx.Texts.Origin(&o)
	}
}

// Item gives the cause of the changes that item i of a batch makes.
func (l *Timeline) Item(i int, cause timeline.Cause) {
	l.Cause, l.silentMs = cause, 0
	if i < len(l.ages) {
		l.silentMs = l.ages[i]
	}
}

// Service records an event of a service itself. The state keeps the texts of k and detail.
func (l *Timeline) Service(k registry.ServiceKey, kind timeline.Kind, detail string) {
	l.add(registry.InstanceKey{Service: k}, kind, l.Cause, detail)
}

func (l *Timeline) enabled() bool { return l.tx.State.Rules().RecordsTimeline() }

func (l *Timeline) beginCommand(note *command.Note) {
	l.Cause, l.ages, l.silentMs = timeline.ByRequest, note.SilentMs, 0
	l.From(note.Origin)
	l.reason = strings.Clone(registry.CleanReason(note.Reason))
}

// kindOfReason makes the timeline and watches classify a change alike.
var kindOfReason = [...]timeline.Kind{
	notify.ReasonRegistered:   timeline.Registered,
	notify.ReasonUpdated:      timeline.Updated,
	notify.ReasonUnhealthy:    timeline.Unhealthy,
	notify.ReasonRecovered:    timeline.Recovered,
	notify.ReasonExpired:      timeline.Evicted,
	notify.ReasonDeregistered: timeline.Deregistered,
	notify.ReasonEdited:       timeline.Edited,
	notify.ReasonLost:         timeline.Disconnected,
}

// instanceChanged records a change of what a client registered; before or after may be nil.
func (l *Timeline) instanceChanged(k registry.ServiceKey, before, after *registry.Instance) {
	if !l.enabled() || l.Bulk {
		return
	}
	disconnected := l.Cause == timeline.ByConnection || l.Cause == timeline.ByNodeLost
	kind, detail := kindOfReason[reasonOf(l.tx.Kind, disconnected, before, after)], ""
	if kind == timeline.Updated || kind == timeline.Edited {
		detail = timeline.SpecDetail(&before.Spec, &after.Spec)
	}
	l.add(l.tx.Texts.Address(cmp.Or(after, before).Address).In(k), kind, l.Cause, detail)
}

func (l *Timeline) add(k registry.InstanceKey, kind timeline.Kind, cause timeline.Cause, detail string) {
	if !l.enabled() {
		return
	}
	t := l.tx
	e := timeline.Event{
		Seq: t.State.Timeline.LastSeq() + 1, Index: t.Index, Time: t.Now, Service: k.Service, Address: k.Address(),
		Kind: kind, Cause: cause, SilentMs: l.silentMs, Origin: l.origin, Detail: detail,
	}
	if cause == timeline.ByRequest {
		e.Reason = l.reason
	}
	hash := t.hash(codec.AppendEvent(t.Scratch(), &e))
	t.State.Sum.Add(hash)
	t.State.Sum.Sub(t.State.Timeline.Append(&e, hash))
	l.counts[kind]++
}

// endEntry adds the entry's events to the counts of its minute, and drops minutes that are past.
func (l *Timeline) endEntry() {
	if l.counts == [timeline.KindEnd]uint32{} {
		return
	}
	t, minutes := l.tx, l.tx.State.Timeline.Minutes
	current := timeline.Minute{Start: t.Now - t.Now%timeline.MinuteMs}
	if last := len(minutes) - 1; last >= 0 && minutes[last].Start == current.Start {
		current, minutes = minutes[last], minutes[:last]
		t.DropRecord(codec.AppendMinute(t.Scratch(), &current))
	} else if t.State.Rules().DropsFutureMinutes() {
		minutes = l.dropFrom(minutes, current.Start)
	}
	for len(minutes) > 0 && minutes[0].Start <= current.Start-timeline.Minutes*timeline.MinuteMs {
		t.DropRecord(codec.AppendMinute(t.Scratch(), &minutes[0]))
		minutes = minutes[1:]
	}
	for kind, n := range l.counts {
		current.Counts[kind] += n
	}
	clear(l.counts[:])
	t.AddRecord(codec.AppendMinute(t.Scratch(), &current))
	t.State.Timeline.Minutes = append(minutes, current)
}

// dropFrom drops the minutes from start on. Only a backup from a clock that was ahead brings them.
func (l *Timeline) dropFrom(minutes []timeline.Minute, start int64) []timeline.Minute {
	return slices.DeleteFunc(minutes, func(m timeline.Minute) bool {
		if m.Start >= start {
			l.tx.DropRecord(codec.AppendMinute(l.tx.Scratch(), &m))
		}
		return m.Start >= start
	})
}
