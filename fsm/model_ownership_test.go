package fsm

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// This file models the layers of docs/instances.md for the instances of one service, by port. It
// shares no code with Apply.

// heartbeats is the owner of an HTTP client's claim.
const heartbeats = ""

// ownValues are the values of a claim, or of an edit, in which a missing key is not edited.
// "weight" and "enabled" stand beside the metadata keys; an edit removes a key with "".
type ownValues map[string]string

type ownClaim struct {
	owner, host string
	values      ownValues
	// heard is when a waiting claim of heartbeats began to wait or last had one.
	heard int64
}

type ownInstance struct {
	claims []ownClaim // the shown one first
	edit   ownValues
	// lastClaim is when the last claim ended; challenged tells for each challenged owner whether a
	// deregistration did it.
	lastClaim  int64
	challenged map[string]bool
}

type ownership struct {
	now   int64
	ports map[uint16]*ownInstance
}

func (m *ownership) at(port uint16) *ownInstance {
	in := m.ports[port]
	if in == nil {
		in = &ownInstance{challenged: map[string]bool{}}
		m.ports[port] = in
	}
	if len(in.claims) == 0 && m.now >= in.lastClaim+registry.EditRetention {
		in.edit = nil
	}
	return in
}

func (in *ownInstance) has(owner string) bool {
	return slices.ContainsFunc(in.claims, func(c ownClaim) bool { return c.owner == owner })
}

func (in *ownInstance) hasSession() bool {
	return slices.ContainsFunc(in.claims, func(c ownClaim) bool { return c.owner != heartbeats })
}

func (in *ownInstance) takesEdits() bool { return in.hasSession() || len(in.edit) > 0 }

// shown is what consumers see, nil when the instance is not registered.
func (in *ownInstance) shown() ownValues {
	if len(in.claims) == 0 {
		return nil
	}
	shown := maps.Clone(in.claims[0].values)
	maps.Copy(shown, in.edit)
	maps.DeleteFunc(shown, func(_, value string) bool { return value == "" })
	shown["owner"] = in.claims[0].owner
	return shown
}

func (m *ownership) claim(port uint16, c ownClaim) {
	in := m.at(port)
	kept := slices.ContainsFunc(in.claims, func(c ownClaim) bool { return !in.challenged[c.owner] })
	first := c.owner
	if len(in.claims) > 0 {
		first = in.claims[0].owner
	}
	if !kept && first != c.owner {
		in.edit = nil // the instance was deregistered, only the verdict is missing
		for owner := range in.challenged {
			if in.has(owner) || owner == c.owner {
				in.challenged[owner] = false
			}
		}
	}
	in.claims = slices.DeleteFunc(in.claims, func(old ownClaim) bool { return old.owner == c.owner })
	if first != c.owner && len(in.claims) > 0 {
		in.claims[0].heard = m.now
	}
	in.claims = slices.Insert(in.claims, 0, c)
}

func (m *ownership) end(port uint16, owner string) {
	if in := m.at(port); in.has(owner) {
		wasShown := in.claims[0].owner == owner
		in.claims = slices.DeleteFunc(in.claims, func(c ownClaim) bool { return c.owner == owner })
		if wasShown && len(in.claims) > 0 && in.claims[0].owner == heartbeats && m.now >= in.claims[0].heard+registry.DefaultDeleteTimeout {
			in.claims = in.claims[1:]
		}
		in.lastClaim = m.now
	}
}

// deregister ends a caller's claim, if it has one, and challenges the others from its host.
func (m *ownership) deregister(port uint16, caller, host string) {
	claimed := m.at(port).has(caller)
	m.end(port, caller)
	m.challenge(port, caller, host, true)
	if claimed || len(m.at(port).claims) == 0 {
		m.at(port).completeDeregistration()
	}
}

func (in *ownInstance) completeDeregistration() {
	if !slices.ContainsFunc(in.claims, func(c ownClaim) bool { return in.challenged[c.owner] }) {
		in.edit = nil
	}
}

// challenge challenges the claims of the other sessions from a host.
func (m *ownership) challenge(port uint16, caller, host string, withdrawn bool) {
	in := m.at(port)
	for _, c := range in.claims {
		if c.owner != heartbeats && c.owner != caller && c.host == host {
			in.challenged[c.owner] = withdrawn
		}
	}
}

// publish is a session's registration of one port, or with nil values its deregistration. Either
// replaces what the session had in the service.
func (m *ownership) publish(port uint16, c ownClaim) {
	for other := range m.ports {
		if other != port && m.at(other).has(c.owner) {
			m.deregister(other, c.owner, c.host)
		}
	}
	if c.values == nil {
		m.deregister(port, c.owner, c.host)
		return
	}
	m.claim(port, c)
	m.challenge(port, c.owner, c.host, false)
}

// put is a v1 PUT whose fields other than the named ones hold defaults.
func (m *ownership) put(port uint16, all ownValues, named []string) {
	in := m.at(port)
	if !in.takesEdits() {
		m.claim(port, ownClaim{owner: heartbeats, values: all})
		return
	}
	for _, field := range named {
		in.setEdit(field, all[field])
	}
	disabled := slices.ContainsFunc(in.claims, func(c ownClaim) bool { return c.values["enabled"] == "false" })
	if slices.Contains(named, "enabled") && all["enabled"] == "true" && !disabled {
		delete(in.edit, "enabled")
	}
}

func (in *ownInstance) setEdit(field, value string) {
	if in.edit == nil {
		in.edit = ownValues{}
	}
	in.edit[field] = value
}

// removeKey is a metadata batch that deletes a key.
func (m *ownership) removeKey(port uint16, key string) {
	switch in := m.at(port); {
	case len(in.claims) == 0:
	case !in.takesEdits():
		delete(in.claims[0].values, key)
	case in.claims[0].values[key] != "":
		in.setEdit(key, "")
	case in.edit[key] != "":
		delete(in.edit, key)
	}
}

// decide is the leader's verdict on all challenges; lost are the sessions without a connection.
func (m *ownership) decide(lost map[string]bool) {
	for port := range m.ports {
		in := m.at(port)
		for _, owner := range slices.Sorted(maps.Keys(in.challenged)) {
			withdrawn := in.challenged[owner]
			delete(in.challenged, owner)
			if lost[owner] {
				m.end(port, owner)
			}
			if withdrawn {
				in.completeDeregistration()
			}
		}
	}
}

// valuesOf is an instance in the model's terms.
func valuesOf(s registry.Spec) ownValues {
	v := ownValues{"weight": fmt.Sprint(s.Weight), "enabled": fmt.Sprint(s.Enabled)}
	for _, p := range s.Metadata {
		v[p.Key] = p.Value
	}
	return v
}
