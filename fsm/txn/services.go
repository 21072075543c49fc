package txn

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// Services edits services as drafts, one for each service and batch, so that a batch copies
// an instance list at most once.
type Services struct {
	tx    *Tx
	edits map[registry.ServiceKey]*Edit
	order []*Edit // as they were begun
	dirty []*Edit // changed since the entry began
	last  *Edit
	// hashes has the hash of the record of each service that Publish has published. Published services are
	// immutable, so the next edit need not hash the same record again to take it out of the digest.
	hashes map[*registry.Service]state.Sum
	// deletedIn are the namespaces of the services that the current entry deleted.
	deletedIn []string

	wantEvents bool
	events     []notify.ServiceEvent // of the batch so far
}

// Edit is one service that the batch changes.
type Edit struct {
	// Key is in the state's own texts.
	Key registry.ServiceKey
	// Draft is nil while the service does not exist.
	Draft *registry.Draft

	// hash is that of the service's record as the digest holds it, zero when there is none.
	hash    state.Sum
	dirty   bool
	visible bool   // a client can see a change
	changed uint64 // index of the last one
	// leewayLost is by how much they have lowered notify.LongLeeway.
	leewayLost notify.Leeway

	// changes, edited and borrowed are what the current entry did, for its event.
	changes  []notify.InstanceEvent
	edited   bool
	borrowed *notify.Borrowed
	// previous is the revision before the current entry.
	previous uint64
	// usable is what the current entry did to the usable instances.
	usable usableChange
}

// Get is a service as it stands after the commands so far, nil when it is not there.
func (s *Services) Get(k registry.ServiceKey) *registry.Service { return s.present(k, s.find(k)) }

// present returns a service as the commands so far have left it. The caller has already looked up its edit.
func (s *Services) present(k registry.ServiceKey, e *Edit) *registry.Service {
	switch {
	case e == nil:
		return s.tx.State.Reg.Service(k)
	case e.Draft == nil:
		return nil
	default:
		return e.Draft.Service()
	}
}

// In lists the services of a namespace as they stand after the commands so far, by key. It does not Publish: a service
// would then have two events at one index, and a wait for consumers would find only one of them.
func (s *Services) In(namespace string) []*registry.Service {
	all := slices.DeleteFunc(s.tx.State.Reg.Services(namespace), func(svc *registry.Service) bool { return s.edits[svc.Key] != nil })
	for _, e := range s.order {
		if e.Key.Namespace == namespace && e.Draft != nil {
			all = append(all, e.Draft.Service())
		}
	}
	slices.SortFunc(all, func(a, b *registry.Service) int { return a.Key.Compare(b.Key) })
	return all
}

// Prune takes the deleted services of a namespace out of the double map, and counts those that remain after the commands so far.
func (s *Services) Prune(namespace string) int {
	if !s.tx.State.Rules().PublishesOnce() { // this splits the entry's edits, which outages can depend on
		s.Publish()
	}
	for _, e := range s.order {
		if e.Key.Namespace == namespace && e.Draft == nil {
			s.tx.State.Remove(e.Key)
		}
	}
	return len(s.In(namespace))
}

// Edit begins or continues the edit of a service, which it creates when it is not there.
func (s *Services) Edit(k registry.ServiceKey) *Edit {
	e := s.find(k)
	if e == nil {
		e = s.begin(k, s.tx.State.Reg.Service(k))
	}
	s.resume(e)
	return e
}

// resume makes an edit part of the current entry.
func (s *Services) resume(e *Edit) {
	t := s.tx
	if e.Draft == nil {
		if t.State.Reg.AddNamespace(e.Key.Namespace) {
			t.AddRecord(codec.AppendKnown(t.Scratch(), e.Key.Namespace))
		}
		e.Draft = registry.NewDraft(e.Key, t.Now)
		e.Draft.Service().Stamp = t.State.Globals.DeletedStamp
	}
	if !e.dirty {
		e.dirty, e.previous = true, e.Draft.Service().Revision
		s.dirty = append(s.dirty, e)
	}
}

// SettingsChanged records a visible change of the settings of a service or of its clusters.
func (s *Services) SettingsChanged(e *Edit) {
	e.edited = true
	e.limitLeeway(notify.NoLeeway)
	s.show(e)
}

// Delete removes a service that exists and has no instances.
func (s *Services) Delete(k registry.ServiceKey) {
	e, globals := s.Edit(k), &s.tx.State.Globals
	// A service made anew under the name goes on above this stamp.
	globals.DeletedStamp = max(globals.DeletedStamp, e.Draft.Service().Stamp)
	e.Draft = nil
	e.edited, e.visible, e.changed = true, true, s.tx.Index
	e.limitLeeway(notify.NoLeeway)
	s.deletedIn = append(s.deletedIn, e.Key.Namespace)
}

// Publish puts all drafts into the double map. Call it before reading that map directly.
func (s *Services) Publish() {
	for _, e := range s.order {
		if e.Draft != nil {
			s.tx.State.Publish(e.Draft.Service())
		} else {
			s.tx.State.Remove(e.Key)
		}
		if e.Draft != nil && !e.dirty { // within an entry, the hash is still that from before it
			s.hashes[e.Draft.Service()] = e.hash
		}
		if e.visible {
			s.announce(e)
		}
	}
	for _, e := range s.order {
		if e.Draft != nil {
			s.tx.State.Reg.Link(e.Draft.Service())
		}
	}
	clear(s.edits)
	clear(s.order)
	s.order, s.last = s.order[:0], nil
}

// ForgetNamespace takes a namespace without services off the known ones.
func (s *Services) ForgetNamespace(id string) {
	s.tx.State.Reg.DropNamespace(id)
	s.tx.DropRecord(codec.AppendKnown(s.tx.Scratch(), id))
}

// ForgetUnusedNamespace forgets a known namespace if it has neither services nor a record.
func (s *Services) ForgetUnusedNamespace(id string) {
	reg := s.tx.State.Reg
	// Each edit of the batch deletes one service at most.
	if reg.Size(id) > len(s.order) {
		return
	}
	s.Publish()
	if _, found := s.tx.State.Namespaces[id]; !found && reg.Known(id) && reg.Size(id) == 0 {
		s.ForgetNamespace(id)
	}
}

// find is the edit of a service, nil when it was not begun.
func (s *Services) find(k registry.ServiceKey) *Edit {
	if s.last != nil && s.last.Key == k {
		return s.last
	}
	e := s.edits[k]
	if e != nil {
		s.last = e
	}
	return e
}

// begin starts the edit of a service. before is its published value, or nil.
func (s *Services) begin(k registry.ServiceKey, before *registry.Service) *Edit {
	e := new(Edit)
	if before != nil {
		e.Key = before.Key
		e.Draft = registry.Edit(before)
		e.hash = s.takeHash(before)
	} else {
		e.Key = s.tx.Texts.ServiceKey(k)
	}
	s.edits[e.Key] = e
	s.order = append(s.order, e)
	s.last = e
	return e
}

// instanceChanged records a visible change of an instance.
func (s *Services) instanceChanged(e *Edit, before, after *registry.Instance) {
	s.noteChange(e, before, after)
	s.show(e)
}

// noteChange is instanceChanged without the new revision and stamp.
func (s *Services) noteChange(e *Edit, before, after *registry.Instance) {
	if s.wantEvents {
		reason := reasonOf(s.tx.Kind, s.tx.Timeline.Cause == timeline.ByNodeLost, before, after)
		e.changes = append(e.changes, notify.InstanceEvent{Reason: reason, Before: before, After: after})
	}
	s.tx.Webhooks.instanceChanged(e, before, after)
	if e.leeway() != notify.NoLeeway {
		e.limitLeeway(leewayOf(e.Draft.Service(), before, after))
	}
}

func (s *Services) show(e *Edit) {
	e.Draft.Touch(s.tx.Index, s.tx.Now)
	e.visible, e.changed = true, s.tx.Index
}

// endEntry hashes each changed service once and makes its event.
func (s *Services) endEntry() {
	sum := &s.tx.State.Sum
	if s.wantEvents {
		s.events = slices.Grow(s.events, len(s.dirty))
	}
	for _, e := range s.dirty {
		if s.wantEvents && (len(e.changes) > 0 || e.edited) {
			s.events = append(s.events, notify.ServiceEvent{
				Service: e.Key, Index: s.tx.Index, Previous: e.previous, Changes: e.changes, Edited: e.edited, Deleted: e.Draft == nil,
				Borrowed: e.borrowed,
			})
		}
		s.tx.Webhooks.endEntry(e)
		sum.Sub(e.hash)
		e.dirty, e.edited, e.changes, e.borrowed, e.hash = false, false, nil, nil, state.Sum{}
		if e.Draft != nil {
			e.hash = s.hash(e.Draft.Service())
			sum.Add(e.hash)
		}
	}
	s.dirty = s.dirty[:0]
	// Otherwise every namespace that anybody ever tried would stay, as it does at level 1.
	if s.tx.State.Rules().ForgetsNamespaces() {
		for _, id := range s.deletedIn {
			s.ForgetUnusedNamespace(id)
		}
	}
	s.deletedIn = s.deletedIn[:0]
}

// takeHash returns the hash of a published service that is about to be replaced, and forgets it.
func (s *Services) takeHash(svc *registry.Service) state.Sum {
	hash, kept := s.hashes[svc]
	if !kept { // it comes from a snapshot
		return s.hash(svc)
	}
	delete(s.hashes, svc)
	return hash
}

func (s *Services) hash(svc *registry.Service) state.Sum {
	return s.tx.hash(codec.AppendService(s.tx.Scratch(), svc))
}
