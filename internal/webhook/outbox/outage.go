package outbox

import (
	"container/list"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/registry"
)

// MaxOutages bounds the outages. Beyond it the oldest is forgotten, and its end makes no event.
const MaxOutages = 10_000

// Outage is a service that has lost its last usable instance. It outlives the service, which is removed
// when it stays empty, so that a return can be told from a new service. It is immutable.
type Outage struct {
	Service registry.ServiceKey
	Since   int64
}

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

// Down records that a service has lost its last usable instance.
func (o *Outbox) Down(d Digest, k registry.ServiceKey, at Stamp, cause string) {
	if o.outages.byService[k] != nil || !o.Wants(ServiceDown, k.Namespace) && !o.Wants(ServiceUp, k.Namespace) {
		return
	}
	if len(o.outages.byService) >= MaxOutages {
		d.Drop(o.outages.remove(o.outages.order.Front()))
	}
	d.Add(o.outages.add(Outage{Service: k, Since: at.Time}))
	o.Append(d, Event{Stamp: at, Kind: ServiceDown, Namespace: k.Namespace, Group: k.Group(), Name: k.FullName(), Cause: cause})
}

// IsDown reports whether a service has an outage.
func (o *Outbox) IsDown(k registry.ServiceKey) bool { return o.outages.byService[k] != nil }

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
