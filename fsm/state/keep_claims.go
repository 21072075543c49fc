package state

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// This file has the keeper's steps after the instances: each record follows the instance of its key.

func (k *keeper) mergeWaiting() {
	saved := k.next.Covered
	k.next.Covered = make(table.Covered)
	for _, key := range saved.Keys() {
		k.count(AppendCovered(k.record, key, saved[key]), -1)
		k.next.CountClaims(saved[key], -1)
		if k.added(key) {
			k.putWaiting(key, slices.DeleteFunc(saved[key], func(c table.Claim) bool { return !k.revives(c.Session) }))
		}
	}
	for _, key := range k.live.Covered.Keys() {
		k.putWaiting(key, k.live.Covered[key])
	}
}

func (k *keeper) putWaiting(key registry.InstanceKey, list []table.Claim) {
	if len(list) > 0 {
		k.next.Covered.Set(key, list)
		k.count(AppendCovered(k.record, key, list), 1)
		k.next.CountClaims(list, 1)
	}
}

// claims reports whether a backup's session owns an added instance or waits for it.
func (k *keeper) claims(session string, key registry.InstanceKey) bool {
	return k.added(key) && (k.next.Reg.Instance(key).Session == session ||
		slices.ContainsFunc(k.next.Covered[key], func(c table.Claim) bool { return c.Session == session }))
}

func (k *keeper) mergeSessions() {
	saved := table.SortSessions(k.next.Sessions.List())
	k.next.Sessions = table.NewSessions()
	for _, s := range saved {
		k.countSession(s, -1)
		var left []registry.Publication
		for _, p := range s.Services {
			p.Addresses = slices.DeleteFunc(p.Addresses, func(a registry.Address) bool { return !k.claims(s.ID, a.In(p.Service)) })
			if len(p.Addresses) > 0 {
				left = append(left, p)
			}
		}
		k.putSession(*s, left)
	}
	for _, s := range table.SortSessions(k.live.Sessions.List()) {
		k.putSession(*s, slices.Clone(s.Services)) // Apply changes the list in place, and readers may have it
	}
}

func (k *keeper) putSession(s registry.Session, services []registry.Publication) {
	if s.Services = services; len(services) > 0 {
		k.next.Sessions.Put(&s)
		k.countSession(&s, 1)
	}
}

func (k *keeper) countSession(s *registry.Session, sign int64) {
	k.count(codec.AppendSession(k.record, s), sign)
	for i := range s.Services {
		k.count(codec.AppendPublication(k.record, s.ID, &s.Services[i]), sign)
	}
}

func (k *keeper) mergeChallenges() {
	for _, c := range table.SortChallenges(k.next.Challenges.List()) {
		if _, present := k.live.Challenges[c.Claim]; present || !k.claims(c.Session, c.Key) {
			delete(k.next.Challenges, c.Claim)
			k.count(codec.AppendChallenge(k.record, c), -1)
		}
	}
	for _, c := range table.SortChallenges(k.live.Challenges.List()) {
		k.next.Challenges[c.Claim] = c
		k.count(codec.AppendChallenge(k.record, c), 1)
	}
}

// keepMarks carries the live tombstones and marks of closed sessions across a restore, so that late commands and
// heartbeats are still refused. They replace the staged ones: a backup has none, but any snapshot can be staged.
func (k *keeper) keepMarks() {
	next := k.next
	for _, m := range next.Closed.Copies() {
		k.count(AppendMark(k.record, m.Key, m.Until, m.Value), -1)
	}
	for _, m := range next.Tombs.Copies() {
		k.count(codec.AppendTombstone(k.record, m.Key, m.Until), -1)
	}
	next.Closed, next.Tombs, next.ledger.Tombstones = table.NewMarks(SessionMark.Compare), table.NewMarks(registry.InstanceKey.Compare), 0
	for _, m := range k.live.Closed.Copies() {
		next.Closed.Add(m.Key, m.Until, m.Value)
		k.count(AppendMark(k.record, m.Key, m.Until, m.Value), 1)
	}
	for _, m := range k.live.Tombs.Copies() {
		if next.Reg.Instance(m.Key) == nil {
			next.Tombs.Add(m.Key, m.Until, 0)
			next.ledger.Tombstones += usage.Tombstone(m.Key)
			k.count(codec.AppendTombstone(k.record, m.Key, m.Until), 1)
		}
	}
}

// edit is the present edit of a key, nil if it has none or that has ended. That of a persistent instance
// gives way to the backup, as its instance does, unless a drain pins it.
func (k *keeper) edit(key registry.InstanceKey) *registry.InstanceEdit {
	if in := k.live.Reg.Instance(key); in != nil && !in.Ephemeral && !k.pinsEdit(key) {
		return nil
	}
	if e := k.live.Edits.Get(key); e != nil && k.inForce(e) {
		return e
	}
	return nil
}

func (k *keeper) inForce(e *registry.InstanceEdit) bool {
	return e.Until == 0 || e.Until > k.live.Globals.LastTime
}

func (k *keeper) mergeEdits() {
	for _, e := range table.SortEdits(k.next.Edits.List()) {
		in := k.next.Reg.Instance(e.Key)
		if k.kept(e.Key) || k.pinsEdit(e.Key) || k.edit(e.Key) != nil && (in == nil || in.Ephemeral) || e.Until == 0 && in == nil {
			k.next.Edits.Drop(e.Key)
			k.countEdit(e, -1)
		}
	}
	for _, e := range table.SortEdits(k.live.Edits.List()) {
		own, in := *e, k.next.Reg.Instance(e.Key)
		if in != nil {
			own.Until = 0 // as when an instance registers again
		}
		if k.edit(e.Key) != nil && (isEphemeral(in) || in != nil && k.pinsEdit(e.Key) || in == nil && e.Until != 0) {
			k.next.Edits.Put(&own)
			k.countEdit(&own, 1)
		}
	}
}

func (k *keeper) countEdit(e *registry.InstanceEdit, sign int64) {
	k.count(codec.AppendEdit(k.record, e), sign)
	k.next.ledger.AddBytes(e.Key.Service.Namespace, sign*usage.Edit(e))
}

// mergeOverrides leaves a running instance, and a key among the drains, the override that it has, or none.
// Beyond the limit the backup's last ones give way.
func (k *keeper) mergeOverrides() {
	stays := func(key registry.InstanceKey) bool { return k.kept(key) || k.edit(key) != nil || k.drains[key] }
	present := slices.DeleteFunc(k.live.Overrides.List(), func(o *registry.Override) bool { return !stays(o.Key) })
	room := registry.MaxOverrides - len(present)
	for _, o := range table.SortOverrides(k.next.Overrides.List()) {
		if room > 0 && !stays(o.Key) {
			room--
			continue
		}
		k.next.Overrides.Drop(o.Key)
		k.countOverride(o, -1)
	}
	for _, o := range table.SortOverrides(present) {
		k.next.Overrides.Put(o)
		k.countOverride(o, 1)
	}
}

func (k *keeper) countOverride(o *registry.Override, sign int64) {
	k.count(codec.AppendOverride(k.record, o), sign)
	k.next.ledger.AddBytes(o.Key.Service.Namespace, sign*usage.Overlay(o.Key, o.Metadata))
}
