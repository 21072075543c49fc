package state

import (
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// findDrains notes the keys at which the backup's override or edit could end a drain, or bring back an ended one.
// Call it once the services are merged.
func (k *keeper) findDrains() {
	if k.live.Globals.Level < command.LevelKeptDrains {
		return
	}
	k.drains = make(map[registry.InstanceKey]bool)
	k.noteDrainsOf(k.live)
	// A cluster with another origin has never had the backup's drains, so it has not ended them.
	if lineage.Of(k.next.Globals.ClusterID).Origin == lineage.Of(k.live.Globals.ClusterID).Origin {
		k.noteDrainsOf(k.next)
	}
}

func (k *keeper) noteDrainsOf(s *State) {
	for _, o := range s.Overrides.List() {
		if o.Drained() {
			k.drains[o.Key] = true
		}
	}
	for _, e := range s.Edits.List() {
		if e.Enabled != nil && !*e.Enabled && k.inForce(e) && !k.recreated(e.Key) {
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
