package instances

import (
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// nextSession is the record of a session as it publishes, new or the one of before, to be filled
// in. It is put into the state by setPublication.
func nextSession(t *txn.Tx, c *command.SessionPublish, before *registry.Session) *registry.Session {
	s := &registry.Session{Published: t.Index, Sequence: c.Sequence}
	if before != nil {
		*s = *before
		s.Published, s.Sequence = t.Index, max(s.Sequence, c.Sequence)
		return s
	}
	i := c.Session
	s.SessionInfo = registry.SessionInfo{
		ID: strings.Clone(i.ID), Node: t.Texts.Get(i.Node), Epoch: i.Epoch,
		ClientIP: strings.Clone(i.ClientIP), App: t.Texts.Get(i.App), Agent: t.Texts.Get(i.Agent),
	}
	s.Created = t.Position()
	return s
}

// setPublication makes claims what a session publishes in a service, and puts the session
// into the state in place of the one of before. One that publishes nothing is not there.
func setPublication(t *txn.Tx, s *registry.Session, k registry.ServiceKey, claims []claim) {
	var p registry.Publication
	if len(claims) > 0 {
		svc := t.Services.Get(k)
		p.Service = svc.Key
		p.Addresses = make([]registry.Address, len(claims))
		for i := range claims {
			// The instance's texts are kept anyway.
			p.Addresses[i] = svc.Instance(claims[i].spec.Address).Address
		}
	}
	replacePublication(t, s, k, p)
}

// lose takes an address out of what a session publishes, without its doing, and tells the
// node that holds it.
func lose(t *txn.Tx, id string, key registry.InstanceKey) {
	unpublish(t, id, key)
	t.Observer.SessionLost(id, key)
}

// displace is lose for a claim that has only made room for newer ones. Its node publishes it again when it is needed.
func displace(t *txn.Tx, id string, key registry.InstanceKey) {
	unpublish(t, id, key)
	t.Observer.SessionDisplaced(id, key)
}

// unpublish takes an address out of what a session publishes.
func unpublish(t *txn.Tx, id string, key registry.InstanceKey) {
	s := *t.State.Sessions.Get(id)
	had := s.Publication(key.Service)
	i, _ := slices.BinarySearchFunc(had, key.Address(), registry.Address.Compare)
	replacePublication(t, &s, key.Service,
		registry.Publication{Service: key.Service, Addresses: slices.Concat(had[:i], had[i+1:])})
}

// replacePublication replaces one publication of s, the next value of a session, and puts
// s in place of the session's present value.
func replacePublication(t *txn.Tx, s *registry.Session, k registry.ServiceKey, p registry.Publication) {
	before := t.State.Sessions.Peek(s.ID)
	s.Services = t.State.Sessions.Publications(s.ID)
	i, found := slices.BinarySearchFunc(s.Services, k,
		func(p registry.Publication, k registry.ServiceKey) int { return p.Service.Compare(k) })
	end := i
	if found {
		p.Service, end = s.Services[i].Service, i+1
		t.DropRecord(codec.AppendPublication(t.Scratch(), s.ID, &s.Services[i]))
	}
	if len(p.Addresses) > 0 {
		s.Services = slices.Replace(s.Services, i, end, p)
		t.AddRecord(codec.AppendPublication(t.Scratch(), s.ID, &p))
	} else {
		s.Services = slices.Delete(s.Services, i, end)
	}
	if before != nil {
		t.DropRecord(codec.AppendSession(t.Scratch(), before))
	}
	if len(s.Services) > 0 {
		t.AddRecord(codec.AppendSession(t.Scratch(), s))
		t.State.Sessions.Put(s)
		return
	}
	if before != nil {
		t.State.Sessions.Drop(before)
	}
	keepSequence(t, s)
}

// dropSession takes a session out of the state, with the records of what it publishes.
func dropSession(t *txn.Tx, s *registry.Session) {
	t.DropRecord(codec.AppendSession(t.Scratch(), s))
	for i := range s.Services {
		t.DropRecord(codec.AppendPublication(t.Scratch(), s.ID, &s.Services[i]))
	}
	t.State.Sessions.Drop(s)
}
