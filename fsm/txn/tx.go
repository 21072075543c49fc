// Package txn is the transaction in which commands change the replicated state. Package apply
// decides what a command does; txn keeps everything that follows from a change in step with it:
// the digest, leases, revisions, overrides, events and the timeline.
// It is pure and not safe for concurrent use.
package txn

import (
	"errors"

	"github.com/rollcall-io/rollcall/fsm/intern"
	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Tx changes the state for one batch of entries, under the caller's lock. Only what belongs
// to an entry (its index, its time) may reach the state: nodes cut the log into different batches.
type Tx struct {
	State *state.State
	// Texts copies what the state keeps: the texts of a command are slices of its whole entry.
	Texts    intern.Table
	Observer Observer

	Services   Services
	Instances  Instances
	Tombstones Tombstones
	Overrides  Overrides
	Edits      InstanceEdits
	Timeline   Timeline
	Webhooks   Webhooks
	borrowing  borrowing

	// Index, Term and Now (milliseconds, never going back) belong to the current entry.
	Index uint64
	Term  uint64
	Now   int64

	// Kind is the kind of the current command.
	Kind command.Kind
	seq  uint32

	// Switch is the restore that the current entry has accepted, if any.
	Switch *Switch

	buf []byte
}

// Switch is a restore that takes effect at the end of its entry.
type Switch struct {
	command.RestoreSwitch
	Backup state.Staged
}

// New makes a Tx that works on s.
func New(s *state.State, o Observer) *Tx {
	t := &Tx{State: s, Texts: intern.New(), Observer: o}
	t.Services = Services{tx: t, edits: make(map[registry.ServiceKey]*Edit), hashes: make(map[*registry.Service]state.Sum)}
	t.Instances = Instances{t}
	t.Tombstones = Tombstones{t}
	t.Overrides = Overrides{t}
	t.Edits = InstanceEdits{t}
	t.Timeline = Timeline{tx: t}
	t.Webhooks = Webhooks{t}
	t.borrowing = borrowing{tx: t}
	return t
}

// Restart goes on with another state and its texts. Call it between batches only.
func (t *Tx) Restart(s *state.State, texts intern.Table) {
	t.State = s
	t.Texts = texts
	t.Services.hashes = make(map[*registry.Service]state.Sum)
}

// BeginEntry starts an entry that its proposer stamped with timeMs.
func (t *Tx) BeginEntry(index, term uint64, timeMs int64) {
	t.Index, t.Term = index, term
	t.Now = max(timeMs, t.State.Globals.LastTime)
	t.State.Globals.LastTime = t.Now
	t.Services.wantEvents = t.Observer.WantsEvents()
	t.Tombstones.dropPast()
	t.Edits.dropPast()
}

// BeginCommand starts the command with number seq in its entry.
func (t *Tx) BeginCommand(seq uint32, kind command.Kind, note *command.Note) {
	t.seq, t.Kind = seq, kind
	t.Timeline.beginCommand(note)
}

// EndEntry brings the digest up to date.
func (t *Tx) EndEntry() {
	t.borrowing.endEntry()
	t.Services.endEntry()
	t.Timeline.endEntry()
	t.State.Sum.Sub(t.State.GlobalsHash)
	t.State.GlobalsHash = t.hash(codec.AppendGlobals(t.Scratch(), t.State.Globals))
	t.State.Sum.Add(t.State.GlobalsHash)
}

// Flush ends a batch: it publishes the edited services and hands their events to the observer.
func (t *Tx) Flush() {
	t.Services.Publish()
	if len(t.Services.events) > 0 {
		t.Observer.EventsApplied(t.Services.events)
		t.Services.events = nil
	}
}

// Position is the place of the current command in the log.
func (t *Tx) Position() registry.Position { return registry.Position{Index: t.Index, Seq: t.seq} }

// Scratch is an empty buffer to encode one record into, for AddRecord or DropRecord.
func (t *Tx) Scratch() []byte { return t.buf[:0] }

// AddRecord adds a record to the digest. Its memory becomes the next Scratch.
func (t *Tx) AddRecord(record []byte) { t.State.Sum.Add(t.hash(record)) }

// DropRecord takes a record out of the digest. Its memory becomes the next Scratch.
func (t *Tx) DropRecord(record []byte) { t.State.Sum.Sub(t.hash(record)) }

func (t *Tx) hash(record []byte) state.Sum {
	t.buf = record
	return state.HashOf(record)
}

// Done is the result of a command that was carried out.
func (t *Tx) Done(changed bool) command.Result { return t.Skipped(0, changed) }

// Skipped is the result of a batch of which n items were left out.
func (t *Tx) Skipped(n int, changed bool) command.Result {
	return command.Result{Index: t.Index, Changed: changed, Skipped: n}
}

// Refuse is the result of a command that left the state as it was.
func (t *Tx) Refuse(err error) command.Result {
	var e *registry.Error
	if !errors.As(err, &e) {
		e = registry.ErrInvalid.Because(err.Error())
	}
	return command.Result{Index: t.Index, Err: e}
}
