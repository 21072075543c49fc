package outbox

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Beyond these bounds the oldest events are dropped.
const (
	MaxEvents = 10_000
	MaxBytes  = 4 << 20
)

// Head is the single values of an outbox that has webhooks.
type Head struct {
	LastSeq uint64
	// Lost are the members that were reported silent, in ascending order. The slice is immutable.
	Lost []string
}

// Hook is one webhook.
type Hook struct {
	Name string
	Filter
	Progress
	// Skipped counts the events that were dropped before the receiver had them, the last at SkippedAt.
	Skipped   uint64
	SkippedAt int64
}

// Awaits reports whether the webhook has yet to get an event.
func (h *Hook) Awaits(e *Event) bool { return e.Seq > h.Position && h.Wants(e.Kind, e.Namespace) }

// Outbox holds exactly the events that some webhook awaits. Without webhooks it holds only
// outages and gaps. Each method that changes it tells a Digest. It is not safe for concurrent use.
type Outbox struct {
	head    Head
	hooks   []Hook   // by name
	events  []*Event // by Seq
	bytes   int      // of events
	outages outages
	gaps    gaps
}

// Active reports whether there is a webhook.
func (o *Outbox) Active() bool { return len(o.hooks) > 0 }

// Wants reports whether any webhook takes events of a kind in a namespace.
func (o *Outbox) Wants(k Kind, namespace string) bool {
	for i := range o.hooks {
		if o.hooks[i].Wants(k, namespace) {
			return true
		}
	}
	return false
}

// Append adds a copy of an event, if any webhook wants it.
func (o *Outbox) Append(d Digest, e Event) {
	if !o.Wants(e.Kind, e.Namespace) {
		return
	}
	e.Seq = o.head.LastSeq + 1
	o.setHead(d, Head{LastSeq: e.Seq, Lost: o.head.Lost})
	kept := e.clone()
	o.events, o.bytes = append(o.events, kept), o.bytes+kept.weight()
	d.Add(kept)
	for o.overflows() {
		o.skipOldest(d, e.Time)
	}
}

func (o *Outbox) overflows() bool { return len(o.events) > MaxEvents || o.bytes > MaxBytes }

func (o *Outbox) skipOldest(d Digest, now int64) {
	e := o.events[0]
	o.events[0] = nil
	o.events, o.bytes = o.events[1:], o.bytes-e.weight()
	d.Drop(e)
	for i := range o.hooks {
		if h := &o.hooks[i]; h.Awaits(e) {
			d.Drop(h)
			h.Skipped, h.SkippedAt = h.Skipped+1, now
			d.Add(h)
		}
	}
}

// Subscribe carries out the command. The error is an ErrInvalid.
func (o *Outbox) Subscribe(d Digest, c Subscribe) (changed bool, err error) {
	if err := c.Validate(); err != nil {
		return false, err
	}
	i, found := o.find(c.Name)
	switch {
	case !found && c.Kinds == 0, found && o.hooks[i].Equal(c.Filter):
		return false, nil
	case !found && len(o.hooks) >= MaxHooks:
		return false, registry.Invalid("webhook", c.Name, fmt.Sprintf("a cluster has at most %d webhooks", MaxHooks))
	case !found:
		if !o.Active() {
			d.Add(&o.head)
		}
		o.hooks = slices.Insert(o.hooks, i, Hook{Name: strings.Clone(c.Name), Progress: Progress{Position: o.head.LastSeq}})
	case c.Kinds == 0 && len(o.hooks) == 1:
		o.clear(d)
		return true, nil
	default:
		d.Drop(&o.hooks[i])
	}
	if c.Kinds == 0 {
		o.hooks = slices.Delete(o.hooks, i, i+1)
	} else {
		o.refilter(&o.hooks[i], Filter{Kinds: c.Kinds, Namespaces: cloneTexts(c.Namespaces)})
		d.Add(&o.hooks[i])
	}
	o.release(d, 0, len(o.events))
	return true, nil
}

// refilter counts what a webhook awaited and no longer takes as skipped, since the filter may be that of a leader with
// older settings. The position moves up to the backlog, or a wider filter would bring what only other webhooks have kept.
func (o *Outbox) refilter(h *Hook, f Filter) {
	position := o.head.LastSeq
	for _, e := range o.events {
		if !h.Awaits(e) {
			continue
		}
		if position = min(position, e.Seq-1); !f.Wants(e.Kind, e.Namespace) {
			h.Skipped, h.SkippedAt = h.Skipped+1, max(h.SkippedAt, e.Time)
		}
	}
	h.Filter, h.Position = f, position
}

// Advance carries out the command. With skips, the events that it passes beyond those delivered count as skipped.
// The error is an ErrGuardFailed.
func (o *Outbox) Advance(d Digest, c Advance, skips bool) (changed bool, err error) {
	i, found := o.find(c.Name)
	if !found {
		return false, registry.ErrGuardFailed.Because("there is no such webhook")
	}
	h := &o.hooks[i]
	switch {
	case c.Progress == h.Progress:
		return false, nil
	case c.Position < h.Position || c.Position > o.head.LastSeq || c.Delivered < h.Delivered || c.Announced < h.Announced || c.Announced > h.Skipped:
		return false, registry.ErrGuardFailed.Because("the progress of webhook " + h.Name + " does not follow the stored one")
	}
	from, to := o.after(h.Position), o.after(c.Position)
	// What was dropped while it was on its way to the receiver has not been skipped after all.
	overtaken, skipped, skippedAt := c.Delivered-h.Delivered, h.Skipped, h.SkippedAt
	for _, e := range o.events[from:to] {
		switch {
		case !h.Awaits(e):
		case overtaken > 0:
			overtaken--
		case skips:
			skipped, skippedAt = skipped+1, max(skippedAt, e.Time)
		}
	}
	d.Drop(h)
	h.Progress, h.Skipped, h.SkippedAt = c.Progress, skipped, skippedAt
	h.Skipped -= min(overtaken, h.Skipped-h.Announced)
	d.Add(h)
	o.release(d, from, to)
	return true, nil
}

// Sight carries out the command.
func (o *Outbox) Sight(d Digest, c Sighting, at Stamp) (changed bool) {
	lost := o.head.Lost
	i, found := slices.BinarySearch(lost, c.Member)
	if !o.Active() || c.Member == "" || found == (c.Presence == Silent) {
		return false
	}
	kind := MemberBack
	if found {
		lost = slices.Concat(lost[:i], lost[i+1:])
	} else {
		kind, lost = MemberLost, slices.Concat(lost[:i], []string{strings.Clone(c.Member)}, lost[i:])
	}
	o.setHead(d, Head{LastSeq: o.head.LastSeq, Lost: lost})
	if c.Presence != Removed {
		o.Append(d, Event{Stamp: at, Kind: kind, Name: c.Member})
	}
	return true
}

// release drops those of events[from:to] that no webhook awaits.
func (o *Outbox) release(d Digest, from, to int) {
	kept := slices.DeleteFunc(o.events[from:to], func(e *Event) bool {
		if o.awaited(e) {
			return false
		}
		o.bytes -= e.weight()
		d.Drop(e)
		return true
	})
	o.events = slices.Delete(o.events, from+len(kept), to)
}

func (o *Outbox) awaited(e *Event) bool {
	for i := range o.hooks {
		if o.hooks[i].Awaits(e) {
			return true
		}
	}
	return false
}

func (o *Outbox) setHead(d Digest, h Head) {
	d.Drop(&o.head)
	o.head = h
	d.Add(&o.head)
}

func (o *Outbox) find(name string) (int, bool) {
	return slices.BinarySearchFunc(o.hooks, name, func(h Hook, name string) int { return strings.Compare(h.Name, name) })
}

// after is the place of the first event behind seq.
func (o *Outbox) after(seq uint64) int {
	i, found := slices.BinarySearchFunc(o.events, seq, func(e *Event, seq uint64) int { return cmp.Compare(e.Seq, seq) })
	if found {
		i++
	}
	return i
}

func cloneTexts(texts []string) (clones []string) {
	for _, text := range texts {
		clones = append(clones, strings.Clone(text))
	}
	return clones
}
