package fsm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// sessionModel states naively what sessions mean: of every key a list of claims, the
// newest first, of which the first is the instance and the rest wait.
type sessionModel struct {
	level    uint32
	waiting  map[registry.InstanceKey][]modelClaim
	sessions map[string]*modelSession
	closed   map[string]int64  // by session, or by "node " and a node
	epochs   map[string]uint64 // that were left, by "node " and a node
	told     []string          // what an observer was told
}

type modelClaim struct {
	owner string
	spec  registry.Spec
}

type modelSession struct {
	info      registry.SessionInfo
	published uint64
	keys      map[registry.InstanceKey]bool
}

func newSessionModel() sessionModel {
	return sessionModel{
		level: 1, waiting: map[registry.InstanceKey][]modelClaim{}, sessions: map[string]*modelSession{},
		closed: map[string]int64{}, epochs: map[string]uint64{},
	}
}

// claim puts an owner in front of the claims of an ephemeral key.
func (m *model) claim(key registry.InstanceKey, owner string, s registry.Spec) verdict {
	old, there := m.instances[key]
	in := old
	in.Spec, in.Session, in.Lease, in.Grant, in.Generation = s, owner, 0, registry.Position{}, m.position()
	in.Timeouts, _, _ = registry.ParseTimeouts(s.Metadata)
	if there && old.Session == owner {
		if old.Spec.Equal(s) {
			return verdict{}
		}
	} else if there {
		list := []modelClaim{{old.Session, old.Spec}}
		for _, other := range m.waiting[key] {
			if other.owner != owner {
				list = append(list, other)
			}
		}
		if len(list) > registry.MaxCovered {
			m.lose(list[registry.MaxCovered].owner, key)
			list = list[:registry.MaxCovered]
		}
		m.waiting[key] = list
	}
	m.own(key, &in)
	if v, _ := s.Metadata.Get(registry.KeyIDGenerator); !there && v == "snowflake" {
		in.SnowflakeID = m.freeID(key.Service)
	}
	if _, there := m.manual[key.Service]; !there {
		m.manual[key.Service] = false
	}
	delete(m.tombs, key)
	m.instances[key] = in
	if there && old.Spec.Equal(s) {
		return verdict{}
	}
	return m.shown(key.Service)
}

// own gives an instance what its owner has: beats a lease.
func (m *model) own(key registry.InstanceKey, in *registry.Instance) {
	before := m.instances[key]
	if before.Lease != 0 {
		before.Lease = 0
		m.instances[key] = before
	}
	if in.Session == "" {
		in.Lease, in.Grant = m.freeLease(), m.position()
	}
}

// leave takes an owner off a key.
func (m *model) leave(key registry.InstanceKey, owner string) (changed bool) {
	old := m.instances[key]
	list := m.waiting[key]
	if old.Session != owner {
		m.waiting[key] = slices.DeleteFunc(list, func(c modelClaim) bool { return c.owner == owner })
		return false
	}
	if len(list) == 0 {
		delete(m.instances, key)
		m.shown(key.Service)
		return true
	}
	in := old
	in.Spec, in.Session, in.Lease, in.Grant, in.Generation = list[0].spec, list[0].owner, 0, registry.Position{}, m.position()
	in.Timeouts, _, _ = registry.ParseTimeouts(in.Metadata)
	m.waiting[key] = list[1:]
	m.own(key, &in)
	m.instances[key] = in
	if old.Spec.Equal(in.Spec) {
		return false
	}
	m.shown(key.Service)
	return true
}

// lose takes a key out of what a session publishes.
func (m *model) lose(owner string, key registry.InstanceKey) {
	s := m.sessions[owner]
	if s == nil {
		return
	}
	delete(s.keys, key)
	m.told = append(m.told, "lost "+owner+" "+key.String())
	if len(s.keys) == 0 {
		delete(m.sessions, owner)
	}
}

// forget ends all claims of a key, which was deregistered.
func (m *model) forget(key registry.InstanceKey, in registry.Instance) {
	m.lose(in.Session, key)
	for _, c := range m.waiting[key] {
		m.lose(c.owner, key)
	}
	delete(m.waiting, key)
}

func (m *model) patchOwned(key registry.InstanceKey, in registry.Instance, s registry.Spec) verdict {
	if s.Weight > 0 {
		s.Weight = registry.ClampWeight(s.Weight)
	}
	if _, err := registry.ValidateSpec(s); err != nil {
		return no(registry.ErrInvalid)
	}
	if in.Spec.Equal(s) {
		return verdict{}
	}
	in.Spec = s
	in.Timeouts, _, _ = registry.ParseTimeouts(s.Metadata)
	m.instances[key] = in
	return m.shown(key.Service)
}

func (m *model) publish(c command.SessionPublish) verdict {
	i := c.Session
	if m.level < command.LevelSessions {
		return no(registry.ErrUnsupported)
	}
	if registry.ValidateServiceKey(c.Service) != nil {
		return no(registry.ErrInvalid)
	}
	if m.closed[i.ID] > m.now || m.closed["node "+i.Node] > m.now && i.Epoch < m.epochs["node "+i.Node] {
		return no(registry.ErrSessionClosed)
	}
	s := m.sessions[i.ID]
	if s != nil && (s.info.Node != i.Node || s.info.Epoch != i.Epoch) {
		return no(registry.ErrInvalid)
	}
	want := map[registry.Address]registry.Spec{}
	for _, spec := range c.Specs {
		if spec.Weight > 0 {
			spec.Weight = registry.ClampWeight(spec.Weight)
		}
		if _, err := registry.ValidateSpec(spec); err != nil || !spec.Ephemeral {
			return no(registry.ErrInvalid)
		}
		if old, there := m.instances[spec.Address.In(c.Service)]; there && !old.Ephemeral {
			return no(registry.ErrKindMismatch)
		}
		want[spec.Address] = spec
	}
	if s == nil {
		s = &modelSession{info: i, keys: map[registry.InstanceKey]bool{}}
	}
	s.published = m.index
	v := verdict{}
	order := registry.Address.Compare
	for _, key := range slices.SortedFunc(maps.Keys(s.keys), registry.InstanceKey.Compare) {
		if _, stays := want[key.Address()]; key.Service == c.Service && !stays {
			delete(s.keys, key)
			v.changed = m.leave(key, i.ID) || v.changed
		}
	}
	for _, a := range slices.SortedFunc(maps.Keys(want), order) {
		s.keys[a.In(c.Service)] = true
		v.changed = m.claim(a.In(c.Service), i.ID, want[a]).changed || v.changed
	}
	delete(m.sessions, i.ID)
	if len(s.keys) > 0 {
		m.sessions[i.ID] = s
	}
	return v
}

func (m *model) end(id string) (changed bool) {
	s := m.sessions[id]
	delete(m.sessions, id)
	for _, key := range slices.SortedFunc(maps.Keys(s.keys), registry.InstanceKey.Compare) {
		changed = m.leave(key, id) || changed
	}
	m.closed[id] = m.now + registry.SessionTombstone
	return changed
}

func (m *model) applySessions(c command.Command) (v verdict, is bool) {
	switch c := c.(type) {
	case command.FeatureLevel:
		if c.Level < m.level {
			return no(registry.ErrGuardFailed), true
		}
		v.changed = c.Level > m.level
		m.level = c.Level
	case command.SessionPublish:
		return m.publish(c), true
	case command.SessionClose:
		if m.level < command.LevelSessions {
			return no(registry.ErrUnsupported), true
		}
		for _, item := range c.Items {
			s := m.sessions[item.ID]
			switch {
			case c.Term != 0 && c.Term != m.term || s != nil && s.published > item.Published:
			case s == nil:
				m.closed[item.ID] = m.now + registry.SessionTombstone
			default:
				v.changed = m.end(item.ID) || v.changed
				if c.Term != 0 {
					m.told = append(m.told, "closed "+item.ID)
				}
			}
		}
	case command.SessionCloseEpochs:
		if m.level < command.LevelSessions {
			return no(registry.ErrUnsupported), true
		}
		var ids []string
		for id, s := range m.sessions {
			if s.info.Node == c.Node && s.info.Epoch != c.Epoch {
				ids = append(ids, id)
			}
		}
		slices.SortFunc(ids, func(a, b string) int {
			return cmp.Or(cmp.Compare(m.sessions[a].info.Epoch, m.sessions[b].info.Epoch), strings.Compare(a, b))
		})
		for _, id := range ids {
			v.changed = m.end(id) || v.changed
			m.told = append(m.told, "closed "+id)
		}
		m.closed["node "+c.Node], m.epochs["node "+c.Node] = m.now+registry.SessionTombstone, c.Epoch
	default:
		return v, false
	}
	return v, true
}

// sessionLines are the model's sessions as text.
func (m *model) sessionLines() []string {
	lines := []string{fmt.Sprintf("level %d", m.level)}
	for id, s := range m.sessions {
		keys := slices.SortedFunc(maps.Keys(s.keys), registry.InstanceKey.Compare)
		lines = append(lines, fmt.Sprintf("session %s %+v published %d: %v", id, s.info, s.published, keys))
	}
	for key, list := range m.waiting {
		if len(list) > 0 {
			lines = append(lines, fmt.Sprintf("waiting for %s: %+v", key, list))
		}
	}
	for name, until := range m.closed {
		if until > m.now {
			lines = append(lines, fmt.Sprintf("closed %s until %d, epoch %d", name, until, m.epochs[name]))
		}
	}
	return lines
}

// sessionsAsModel fills in the sessions of an FSM in the model's words.
func (m *model) sessionsAsModel(f *FSM) {
	m.level = f.FeatureLevel()
	for _, n := range f.SessionNodes() {
		for _, ref := range f.SessionsOf(n.Node, n.Epoch, 0) {
			s, _ := f.Session(ref.ID)
			keys := map[registry.InstanceKey]bool{}
			for _, p := range s.Services {
				for _, a := range p.Addresses {
					keys[a.In(p.Service)] = true
				}
			}
			m.sessions[s.ID] = &modelSession{info: s.SessionInfo, published: ref.Published, keys: keys}
		}
	}
	for key, list := range f.state.Covered {
		for _, c := range list {
			m.waiting[key] = append(m.waiting[key], modelClaim{c.Session, c.Spec})
		}
	}
	for _, mark := range f.state.Closed.Copies() {
		name := mark.Key.ID
		if name == "" {
			name = "node " + mark.Key.Node
		}
		m.closed[name], m.epochs[name] = mark.Until, mark.Value
	}
}

// sessionBook keeps what an observer is told.
type sessionBook struct {
	told   []string
	resets int
}

func (b *sessionBook) SessionClosed(id string) { b.told = append(b.told, "closed "+id) }
func (b *sessionBook) SessionLost(id string, key registry.InstanceKey) {
	b.told = append(b.told, "lost "+id+" "+key.String())
}
func (b *sessionBook) SessionDisplaced(id string, key registry.InstanceKey) { b.SessionLost(id, key) }
func (b *sessionBook) SessionsReset()                                       { b.resets++ }
