package outbox

import (
	"errors"
	"fmt"
	"strings"
)

// Record is a part of an outbox as a snapshot holds it: a *Head, *Hook, *Event, *Outage or *Gap.
type Record interface{ record() }

func (*Head) record()   {}
func (*Hook) record()   {}
func (*Event) record()  {}
func (*Outage) record() {}
func (*Gap) record()    {}

// Digest is told of each record that comes or goes. It must not keep the record.
type Digest interface {
	Add(Record)
	Drop(Record)
}

// Records lists the outbox in the order of a snapshot. Later changes do not reach the result.
func (o *Outbox) Records() (records []Record) {
	if o.Active() {
		records = append(records, new(o.head))
	}
	for _, h := range o.hooks {
		records = append(records, &h)
	}
	for _, e := range o.events {
		records = append(records, e)
	}
	for outage := range o.outages.all {
		records = append(records, outage)
	}
	for _, gap := range o.gaps.list {
		records = append(records, gap)
	}
	return records
}

// Loader builds an outbox from records in the order of Records. It trusts none of them.
type Loader struct {
	outbox  Outbox
	hasHead bool
}

// Load takes the next record.
func (l *Loader) Load(r Record) error {
	o := &l.outbox
	if gap, is := r.(*Gap); is {
		return o.gaps.load(*gap)
	}
	outage, isOutage := r.(*Outage)
	if _, isHead := r.(*Head); isHead == l.hasHead && (!isOutage || outage.Cause == "") {
		return errors.New("the outbox has no head, or two")
	}
	switch r := r.(type) {
	case *Head:
		if !ascending(r.Lost) {
			return errors.New("the lost members are out of order")
		}
		o.head, l.hasHead = Head{LastSeq: r.LastSeq, Lost: cloneTexts(r.Lost)}, true
	case *Hook:
		return o.loadHook(*r)
	case *Event:
		return o.loadEvent(r)
	case *Outage:
		if o.outages.byService[r.Service] != nil || len(o.outages.byService) >= MaxOutages {
			return fmt.Errorf("outage of %s is there twice or beyond the limit", r.Service)
		}
		o.outages.add(*r)
	}
	return nil
}

// Finish returns the outbox.
func (l *Loader) Finish() (Outbox, error) {
	if l.hasHead && !l.outbox.Active() {
		return Outbox{}, errors.New("the outbox has no webhook")
	}
	return l.outbox, nil
}

func (o *Outbox) loadHook(h Hook) error {
	if err := (Subscribe{Name: h.Name, Filter: h.Filter}).Validate(); err != nil {
		return err
	}
	if i, _ := o.find(h.Name); i < len(o.hooks) || i >= MaxHooks {
		return fmt.Errorf("webhook %s is out of order or beyond the limit", h.Name)
	}
	if h.Kinds == 0 || h.Position > o.head.LastSeq || h.Announced > h.Skipped {
		return fmt.Errorf("webhook %s has no kinds or an impossible progress", h.Name)
	}
	h.Name, h.Namespaces = strings.Clone(h.Name), cloneTexts(h.Namespaces)
	o.hooks = append(o.hooks, h)
	return nil
}

func (o *Outbox) loadEvent(e *Event) error {
	if e.Seq > o.head.LastSeq || o.after(e.Seq-1) < len(o.events) || !o.awaited(e) {
		return fmt.Errorf("webhook event %d is out of order, or no webhook awaits it", e.Seq)
	}
	if o.events, o.bytes = append(o.events, e.clone()), o.bytes+e.weight(); o.overflows() {
		return fmt.Errorf("webhook event %d exceeds the bounds of the outbox", e.Seq)
	}
	return nil
}

// Clone is an outbox with the same content that can change on its own.
func (o *Outbox) Clone() Outbox {
	c := Outbox{head: o.head, hooks: o.Hooks(), events: append([]*Event(nil), o.events...), bytes: o.bytes, gaps: o.gaps.clone()}
	for outage := range o.outages.all {
		c.outages.add(*outage)
	}
	return c
}
