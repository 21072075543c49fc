package apply

import (
	"errors"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/measure"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// Tx applies the entries of one batch. Services are edited as drafts, one for each
// service and batch, and published by Flush; whatever else is in the state is changed
// in place, under the caller's lock. Only what belongs to an entry (its index, its time)
// may reach the state, since a batch is an accident of one node.
type Tx struct {
	told   Observer
	wanted bool // events, in the batch at work
	state  *state.State

	edits map[registry.ServiceKey]*edit
	order []*edit // as they were begun
	dirty []*edit // changed since the entry began
	last  *edit
	// bereft are the namespaces of the services that the entry at work deleted.
	bereft []string

	// of the entry and command at work
	index uint64
	term  uint64
	now   int64
	seq   uint32
	kind  command.Kind
	lost  bool // the command ends sessions of a node that was lost

	events []notify.ServiceEvent // of the batch so far

	texts intern.Table
	buf   []byte
	// Counts are the commands applied, until the caller empties them.
	Counts measure.Counts
}

// edit is one service at work.
type edit struct {
	key   registry.ServiceKey
	draft *registry.Draft // nil when the service is not there
	// hash is that of the service's record as the sum holds it, zero when there is none.
	hash    state.Sum
	dirty   bool
	visible bool   // a client can see a change
	changed uint64 // index of the last one

	// changes and edited are what the entry at work did, for its event.
	changes []notify.InstanceEvent
	edited  bool
}

// Observer is told what commands do, in their order. It must not block, nor call the Tx or
// change the state.
type Observer interface {
	// LeaseGranted, LeaseFlipped and LeaseReleased are those of a registry.LeaseObserver.
	LeaseGranted(l registry.Lease)
	LeaseFlipped(ref registry.LeaseRef, healthy bool)
	LeaseReleased(ref registry.LeaseRef)
	// SessionClosed and SessionLost are those of a registry.SessionObserver.
	SessionClosed(id string)
	SessionLost(id string, key registry.InstanceKey)
	// ServiceChanged reports a service that was published with a visible change, or is gone,
	// and the index of its last change.
	ServiceChanged(key registry.ServiceKey, index uint64)
	// DigestChecked reports the leader's digest.
	DigestChecked(c command.DigestCheck)
	// WantsEvents tells whether anybody hears events; EventsApplied hands over those of a
	// batch, to keep.
	WantsEvents() bool
	EventsApplied(events []notify.ServiceEvent)
}

// New makes a Tx that works on s.
func New(s *state.State, told Observer) *Tx {
	return &Tx{told: told, state: s, edits: make(map[registry.ServiceKey]*edit), texts: intern.New()}
}

// Restart goes on with another state, which shares texts. Nothing may be at work.
func (t *Tx) Restart(s *state.State, texts intern.Table) { t.state, t.texts = s, texts }

// Entry applies the entry at an index and returns a result for each of its commands.
func (t *Tx) Entry(index, term uint64, e *command.Entry) []command.Result {
	t.index, t.term, t.wanted = index, term, t.told.WantsEvents()
	t.now = max(e.Time, t.state.Globals.LastTime)
	t.state.Globals.LastTime = t.now
	t.dropPast()
	sessionWork{t}.dropPast()
	results := make([]command.Result, len(e.Commands))
	for i, c := range e.Commands {
		t.seq, t.kind = uint32(i), c.CommandKind()
		results[i] = t.apply(c)
		t.Counts.Add(t.kind, &results[i])
	}
	t.settle()
	return results
}

// settle brings the sum up to date at the end of an entry.
func (t *Tx) settle() {
	for _, e := range t.dirty {
		e.dirty = false
		t.emit(e)
		t.state.Sum.Sub(e.hash)
		e.hash = state.Sum{}
		if e.draft != nil {
			e.hash = t.hashService(e.draft.Service())
			t.state.Sum.Add(e.hash)
		}
	}
	t.dirty = t.dirty[:0]
	forgetBereft(t)
	t.state.Sum.Sub(t.state.GlobalsHash)
	t.buf = codec.AppendGlobals(t.buf[:0], t.state.Globals)
	t.state.GlobalsHash = state.HashOf(t.buf)
	t.state.Sum.Add(t.state.GlobalsHash)
}

// Flush publishes what was edited and tells of the changes: the end of a batch.
func (t *Tx) Flush() {
	t.settleEdits()
	if len(t.events) > 0 {
		t.told.EventsApplied(t.events)
		t.events = nil
	}
}

func (t *Tx) settleEdits() {
	for _, e := range t.order {
		if e.draft != nil {
			t.state.Publish(e.draft.Service())
		} else {
			t.state.Remove(e.key)
		}
		if e.visible {
			t.told.ServiceChanged(e.key, e.changed)
		}
	}
	clear(t.edits)
	clear(t.order)
	t.order, t.last = t.order[:0], nil
}

// find is the edit of a service, nil when it was not begun.
func (t *Tx) find(k registry.ServiceKey) *edit {
	if t.last != nil && t.last.key == k {
		return t.last
	}
	e := t.edits[k]
	if e != nil {
		t.last = e
	}
	return e
}

// service is a service as it stands after the commands so far, nil when it is not there.
func (t *Tx) service(k registry.ServiceKey) *registry.Service {
	if e := t.find(k); e == nil {
		return t.state.Reg.Service(k)
	} else if e.draft == nil {
		return nil
	} else {
		return e.draft.Service()
	}
}

// edit begins or goes on with the edit of a service, made empty when it is not there.
func (t *Tx) edit(k registry.ServiceKey) *edit {
	e := t.find(k)
	if e == nil {
		e = t.begin(k)
	}
	if e.draft == nil {
		if t.state.Reg.AddNamespace(e.key.Namespace) {
			t.buf = codec.AppendKnown(t.buf[:0], e.key.Namespace)
			t.state.Sum.Add(state.HashOf(t.buf))
		}
		e.draft = registry.NewDraft(e.key, t.now)
		e.draft.Service().Stamp = t.state.Globals.DeletedStamp
	}
	t.touch(e)
	return e
}

func (t *Tx) begin(k registry.ServiceKey) *edit {
	e := &edit{key: k}
	if before := t.state.Reg.Service(k); before != nil {
		e.key = before.Key
		e.draft = registry.Edit(before)
		e.hash = t.hashService(before)
	} else {
		// The texts of a command are parts of its whole entry.
		e.key = registry.ServiceKey{Namespace: t.texts.Get(k.Namespace), Grouped: strings.Clone(k.Grouped)}
	}
	t.edits[e.key] = e
	t.order = append(t.order, e)
	t.last = e
	return e
}

// touch notes that the record of an edited service changes.
func (t *Tx) touch(e *edit) {
	if !e.dirty {
		e.dirty = true
		t.dirty = append(t.dirty, e)
	}
}

// show records a change that a client can see.
func (t *Tx) show(e *edit) {
	e.draft.Touch(t.index, t.now)
	e.visible, e.changed = true, t.index
}

func (t *Tx) hashService(s *registry.Service) state.Sum {
	t.buf = codec.AppendService(t.buf[:0], s)
	return state.HashOf(t.buf)
}

func (t *Tx) hashInstance(k registry.ServiceKey, in *registry.Instance) state.Sum {
	t.buf = codec.AppendInstance(t.buf[:0], k, in)
	return state.HashOf(t.buf)
}

// done is the result of a command that was carried out.
func (t *Tx) done(changed bool) command.Result {
	return command.Result{Index: t.index, Changed: changed}
}

// refuse is the result of a command that left the state as it was.
func (t *Tx) refuse(err error) command.Result {
	var e *registry.Error
	if !errors.As(err, &e) {
		e = registry.ErrInvalid.Because(err.Error())
	}
	return command.Result{Index: t.index, Err: e}
}
