package apply

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// begin is the record of a session as it publishes, new or the one of before, to be filled
// in. It is put into the state by setPublication.
func (w sessionWork) begin(c *command.SessionPublish, before *registry.Session) *registry.Session {
	s := &registry.Session{Published: w.index}
	if before != nil {
		*s = *before
		s.Published = w.index
		return s
	}
	i := c.Session
	s.SessionInfo = registry.SessionInfo{
		ID: strings.Clone(i.ID), Node: w.texts.Get(i.Node), Epoch: i.Epoch,
		ClientIP: strings.Clone(i.ClientIP), App: w.texts.Get(i.App), Agent: w.texts.Get(i.Agent),
	}
	s.Created = w.position()
	return s
}

// setPublication makes claims what a session publishes in a service, and puts the session
// into the state in place of the one of before. One that publishes nothing is not there.
func (w sessionWork) setPublication(s *registry.Session, k registry.ServiceKey, claims []claim) {
	var p registry.Publication
	if len(claims) > 0 {
		svc := w.service(k)
		p.Service = svc.Key
		p.Addresses = make([]registry.Address, len(claims))
		for i := range claims {
			// The instance's texts are kept anyway.
			p.Addresses[i] = svc.Instance(claims[i].spec.Address).Address
		}
	}
	w.replacePublication(s, k, p)
}

// lose takes an address out of what a session publishes, without its doing, and tells the
// node that holds it.
func (w sessionWork) lose(id string, key registry.InstanceKey) {
	s := *w.state.Sessions.Get(id)
	had := s.Publication(key.Service)
	i, _ := slices.BinarySearchFunc(had, key.Address(), registry.Address.Compare)
	w.replacePublication(&s, key.Service, registry.Publication{Service: key.Service, Addresses: slices.Concat(had[:i], had[i+1:])})
	w.told.SessionLost(s.ID, key)
}

// replacePublication replaces one publication of s, the next value of a session, and puts
// s in place of the session's present value; both share the other publications.
func (w sessionWork) replacePublication(s *registry.Session, k registry.ServiceKey, p registry.Publication) {
	before := w.state.Sessions.Get(s.ID)
	i, found := slices.BinarySearchFunc(s.Services, k, func(p registry.Publication, k registry.ServiceKey) int { return p.Service.Compare(k) })
	if found {
		if len(p.Addresses) > 0 {
			p.Service = s.Services[i].Service
		}
		w.sumPublication(s.ID, &s.Services[i], false)
	}
	rest := s.Services[i:]
	if found {
		rest = rest[1:]
	}
	next := make([]registry.Publication, 0, len(s.Services)+1)
	next = append(next, s.Services[:i]...)
	if len(p.Addresses) > 0 {
		next = append(next, p)
		w.sumPublication(s.ID, &p, true)
	}
	s.Services = append(next, rest...)
	if before != nil {
		w.sumSession(before, false)
	}
	if len(s.Services) > 0 {
		w.sumSession(s, true)
		w.state.Sessions.Put(s)
	} else if before != nil {
		w.state.Sessions.Drop(before)
	}
}

// drop takes a session out of the state, with the records of what it publishes.
func (w sessionWork) drop(s *registry.Session) {
	w.sumSession(s, false)
	for i := range s.Services {
		w.sumPublication(s.ID, &s.Services[i], false)
	}
	w.state.Sessions.Drop(s)
}

func (w sessionWork) sumSession(s *registry.Session, came bool) {
	w.buf = codec.AppendSession(w.buf[:0], s)
	w.sumRecord(w.buf, came)
}

func (w sessionWork) sumPublication(id string, p *registry.Publication, came bool) {
	w.buf = codec.AppendPublication(w.buf[:0], id, p)
	w.sumRecord(w.buf, came)
}
