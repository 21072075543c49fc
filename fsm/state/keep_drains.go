package state

import (
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// findDrains notes the keys at which the backup's override or edit could end a drain, or bring back an ended one.
// Call it once the services are merged.
func (k *keeper) findDrains() {
	if !k.live.Rules().KeepsDrains() {
		return
	}
	k.drains = make(map[registry.InstanceKey]bool)
	k.noteDrainsOf(k.live)
	if sameOrigin(k.next, k.live) {
		k.noteDrainsOf(k.next)
	}
}

// sameOrigin reports whether this cluster has had the backup's drains. Any other cannot have ended them.
func sameOrigin(backup, live *State) bool {
	return lineage.Of(backup.Globals.ClusterID).Origin == lineage.Of(live.Globals.ClusterID).Origin
}

// losesDrain reports whether the backup has a drain at a key, and the restore leaves that out. Its ephemeral instance
// must then not return: it would get calls until it times out.
func (k *keeper) losesDrain(key registry.InstanceKey) bool {
	held := len(k.next.StandingDrains.Holding(key.Service, k.next.Reg.Instance(key))) > 0
	return k.live.Rules().KeepsDrains() &&
		(held || k.next.Overrides.Get(key).Drained() || k.disables(k.next.Edits.Get(key))) && sameOrigin(k.next, k.live)
}

func (k *keeper) disables(e *registry.InstanceEdit) bool {
	return e != nil && e.Enabled != nil && !*e.Enabled && k.inForce(e)
}

func (k *keeper) noteDrainsOf(s *State) {
	for _, o := range s.Overrides.List() {
		if o.Drained() {
			k.drains[o.Key] = true
		}
	}
	for _, e := range s.Edits.List() {
		if k.disables(e) && !k.recreated(e.Key) {
			k.drains[e.Key] = true
		}
	}
}

// recreated reports whether the restore puts a persistent instance at a free address. Its edit is a part of it: that
// may have gone only because an earlier restore removed the instance.
func (k *keeper) recreated(key registry.InstanceKey) bool {
	in := k.next.Reg.Instance(key)
	return in != nil && !in.Ephemeral && k.live.Reg.Instance(key) == nil
}

// pinsEdit reports whether a drain leaves a key its present edit, or none.
func (k *keeper) pinsEdit(key registry.InstanceKey) bool { return k.drains[key] && !k.recreated(key) }
