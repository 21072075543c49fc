package state

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// sessionID is the one copy of a session's id that the state keeps.
func (b *builder) sessionID(id string) string {
	if id == "" {
		return ""
	}
	if b.ids == nil {
		b.ids = make(map[string]string)
	}
	if own, found := b.ids[id]; found {
		return own
	}
	own := strings.Clone(id)
	b.ids[own] = own
	return own
}

// sessionRecord takes one record of the sessions from a snapshot.
func (b *builder) sessionRecord(r *codec.Record) error {
	switch r.Kind {
	case codec.RecordSession:
		return b.beginSession(r.Session)
	case codec.RecordPublication:
		return b.publication(r.Publisher, r.Publication)
	case codec.RecordCovered:
		return b.coveredBy(r.Covered, r.Claims)
	}
	m := r.Mark
	key := SessionMark{ID: strings.Clone(m.ID), Node: strings.Clone(m.Node)}
	sequence := key.ID != "" && key.Node != ""
	if key == (SessionMark{}) || sequence && b.header.Level < command.LevelClaims || b.state.Closed.Get(key) != nil {
		return fmt.Errorf("mark of session %q or node %q is there twice or of neither", m.ID, m.Node)
	}
	b.state.Closed.Add(key, m.Until, m.Epoch)
	return nil
}

func (b *builder) beginSession(s *registry.Session) error {
	if err := registry.ValidateSession(s.SessionInfo); err != nil {
		return err
	}
	if b.session != nil && b.session.ID >= s.ID {
		return fmt.Errorf("session %q follows session %q", s.ID, b.session.ID)
	}
	s.ID, s.ClientIP = b.sessionID(s.ID), strings.Clone(s.ClientIP)
	s.Node, s.App, s.Agent = b.texts.Get(s.Node), b.texts.Get(s.App), b.texts.Get(s.Agent)
	b.session = s
	b.state.Sessions.Put(s)
	return nil
}

func (b *builder) publication(id string, p registry.Publication) error {
	if b.session == nil || b.session.ID != id {
		return fmt.Errorf("publication in %s does not follow its session %q", p.Service, id)
	}
	services := b.session.Services
	if n := len(services); n > 0 && services[n-1].Service.Compare(p.Service) >= 0 {
		return fmt.Errorf("publications of session %q are not in order", id)
	}
	svc := b.state.Reg.Service(p.Service)
	if svc == nil || len(p.Addresses) == 0 {
		return fmt.Errorf("session %q publishes in %s, which is not there, or nothing", id, p.Service)
	}
	p.Service = svc.Key
	for i, a := range p.Addresses {
		in := svc.Instance(a)
		if in == nil || i > 0 && p.Addresses[i-1].Compare(a) >= 0 {
			return fmt.Errorf("session %q publishes %s, which is not there or not in order", id, a.In(p.Service))
		}
		p.Addresses[i] = in.Address
	}
	b.session.Services = append(services, p)
	return nil
}

func (b *builder) coveredBy(k registry.InstanceKey, claims []codec.Claim) error {
	in := b.state.Reg.Instance(k)
	if in == nil || len(claims) == 0 || len(claims) > registry.MaxCovered || b.state.Covered[k] != nil {
		return fmt.Errorf("%d owners wait for %s, which is not there or there twice", len(claims), k)
	}
	list := make([]table.Claim, len(claims))
	for i, c := range claims {
		timeouts, _, err := registry.ParseTimeouts(c.Spec.Metadata)
		if err != nil {
			return fmt.Errorf("owner of %s: %w", k, err)
		}
		twice := slices.ContainsFunc(list[:i], func(other table.Claim) bool { return other.Session == c.Session })
		if twice || c.Session == in.Session || !c.Spec.Ephemeral || !in.Ephemeral {
			return fmt.Errorf("session %q cannot wait for %s", c.Session, k)
		}
		list[i] = table.Claim{Session: b.sessionID(c.Session), Spec: b.texts.Spec(&c.Spec), Timeouts: timeouts, Until: c.Until}
		list[i].Spec.Address = in.Address
	}
	b.state.Covered[in.Address.In(b.state.Reg.Service(k.Service).Key)] = list
	b.state.CountClaims(list, 1)
	return nil
}

// checkOwners compares instances and waiting owners with what sessions publish: each
// claim of a session stands in its publication, and nothing else does.
func (b *builder) checkOwners() error {
	published, owned := 0, 0
	for _, s := range table.SortSessions(b.state.Sessions.List()) {
		if len(s.Services) == 0 {
			return fmt.Errorf("session %q publishes nothing", s.ID)
		}
		for _, p := range s.Services {
			published += len(p.Addresses)
		}
	}
	claimed := func(session string, k registry.InstanceKey) bool {
		s := b.state.Sessions.Get(session)
		if s == nil {
			return false
		}
		_, found := slices.BinarySearchFunc(s.Publication(k.Service), k.Address(), registry.Address.Compare)
		owned++
		return found
	}
	for _, k := range b.owned {
		if session := b.state.Reg.Instance(k).Session; !claimed(session, k) {
			return fmt.Errorf("session %q owns %s, which it does not publish", session, k)
		}
	}
	for _, k := range b.state.Covered.Keys() {
		for _, c := range b.state.Covered[k] {
			if c.Session != "" && !claimed(c.Session, k) {
				return fmt.Errorf("session %q waits for %s, which it does not publish", c.Session, k)
			}
		}
	}
	if owned != published {
		return errors.New("a session publishes what it neither owns nor waits for")
	}
	return nil
}
