package outbox

import (
	"container/list"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// MaxOutages bounds the outages. Beyond it the oldest is forgotten, and its end makes no event.
const MaxOutages = 10_000

// Outage is a service that has lost its last usable instance. It outlives the service, which is removed
// when it stays empty, so that a return can be told from a new service. It is immutable.
type Outage struct {
	Service registry.ServiceKey
	Since   int64
	// Cause is that of the ServiceDown event, or Dismissed. It is empty in an outage that was recorded only for a webhook.
	Cause string
}

// Dismissed is the Cause of an outage whose service an operator has deleted. Webhooks still hear of its return.
const Dismissed = "deleted"

// Usable reports whether consumers send requests to an instance as they see it. It is false for nil.
func Usable(in *registry.Instance) bool {
	return in != nil && in.Healthy && in.Enabled && in.Weight > 0
}

// Serves reports whether a service has a usable instance. It is false for nil.
func Serves(svc *registry.Service) bool {
	return svc != nil && slices.ContainsFunc(svc.Instances(), Usable)
}

// Drains reports whether an override takes its instance out of use. It is false for nil.
func Drains(o *registry.Override) bool {
	return o != nil && (o.Enabled != nil && !*o.Enabled || o.Weight != nil && *o.Weight == 0)
}

// Down records that a service has lost its last usable instance: always, or only for a webhook and without the cause.
// source is the fallback that serves instead, if there is one, so that a receiver need not raise an alarm.
func (o *Outbox) Down(d Digest, k registry.ServiceKey, at Stamp, cause, source string, always bool) {
	outage := Outage{Service: k, Since: at.Time}
	if always {
		outage.Cause = cause
	}
	if o.IsDown(k) || !always && !o.Wants(ServiceDown, k.Namespace) && !o.Wants(ServiceUp, k.Namespace) {
		return
	}
	if len(o.outages.byService) >= MaxOutages {
		d.Drop(o.outages.remove(o.outages.order.Front()))
	}
	d.Add(o.outages.add(outage))
	o.Append(d, Event{Stamp: at, Kind: ServiceDown, Namespace: k.Namespace, Group: k.Group(), Name: k.FullName(), Cause: cause, To: source})
}

// IsDown reports whether a service has an outage.
func (o *Outbox) IsDown(k registry.ServiceKey) bool { return o.outages.byService[k] != nil }

// Outages lists the outages, the oldest first.
func (o *Outbox) Outages() []*Outage { return slices.Collect(o.outages.all) }

// Dismiss records that an operator has deleted a service, and reports whether that has changed an outage.
func (o *Outbox) Dismiss(d Digest, k registry.ServiceKey) bool {
	place := o.outages.byService[k]
	if place == nil || place.Value.(*Outage).Cause == Dismissed {
		return false
	}
	dismissed := *place.Value.(*Outage)
	d.Drop(&dismissed)
	dismissed.Cause, place.Value = Dismissed, &dismissed
	d.Add(&dismissed)
	return true
}

// clear drops all but the gaps, and the outages that need no webhook.
func (o *Outbox) clear(d Digest) {
	rest := Outbox{gaps: o.gaps}
	o.gaps = gaps{}
	for _, r := range o.Records() {
		if outage, is := r.(*Outage); is && outage.Cause != "" {
			rest.outages.add(*outage)
		} else {
			d.Drop(r)
		}
	}
	*o = rest
}

// Up records that a service has a usable instance. That is an event only if it ends an outage.
func (o *Outbox) Up(d Digest, k registry.ServiceKey, at Stamp, cause string) {
	if place := o.outages.byService[k]; place != nil {
		ended := o.outages.remove(place)
		d.Drop(ended)
		o.Append(d, Event{Stamp: at, Kind: ServiceUp, Namespace: k.Namespace, Group: k.Group(), Name: k.FullName(), Cause: cause, Since: ended.Since})
	}
}

// outages are in the order in which they began.
type outages struct {
	order     *list.List
	byService map[registry.ServiceKey]*list.Element
}

func (s *outages) add(o Outage) *Outage {
	if s.order == nil {
		s.order, s.byService = list.New(), make(map[registry.ServiceKey]*list.Element)
	}
	k := &o.Service
	k.Namespace, k.Grouped = strings.Clone(k.Namespace), strings.Clone(k.Grouped)
	o.Cause = strings.Clone(o.Cause)
	s.byService[*k] = s.order.PushBack(&o)
	return &o
}

func (s *outages) remove(place *list.Element) *Outage {
	o := s.order.Remove(place).(*Outage)
	delete(s.byService, o.Service)
	return o
}

func (s *outages) all(yield func(*Outage) bool) {
	if s.order == nil {
		return
	}
	for place := s.order.Front(); place != nil && yield(place.Value.(*Outage)); {
		place = place.Next()
	}
}
