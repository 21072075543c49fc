package body

import (
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Write writes the fields of a Command: version and body. The kind must be known; see Of.
func Write(e *wire.Encoder, c command.Command) {
	kind := c.CommandKind()
	e.Uint(1, command.Version(c))
	mark := e.Begin(protowire.Number(kind))
	Of(kind).Encode(e, c)
	e.End(mark)
}

// Read reads the fields of a Command up to the decoder's end.
func Read(d *wire.Decoder) command.Command { return read(d, "", nil) }

// read reads a Command. One inside a message named holder must be of a kind that this holds.
func read(d *wire.Decoder, holder string, holds func(command.Kind) bool) command.Command {
	version := d.Uint64(1)
	kind := d.Peek()
	if d.Err != nil {
		return nil
	}
	k := Of(command.Kind(min(kind, uint64(command.KindEnd))))
	if k == nil {
		d.Fail("Command", kind, "unknown kind of command")
		return nil
	}
	if holds != nil && !holds(command.Kind(kind)) {
		d.Fail(holder, kind, "cannot hold this kind of command")
		return nil
	}
	if version < 1 || version > k.Newest {
		d.Fail(k.Name, 1, fmt.Sprintf("version %d is unknown, the newest known is %d", version, k.Newest))
		return nil
	}
	outer, found := d.Begin(protowire.Number(kind))
	if !found {
		d.Fail(k.Name, kind, "is not a message")
		return nil
	}
	c := k.Decode(d)
	d.Finish(k.Name, outer)
	if d.Err == nil && version != command.Version(c) {
		d.Fail(k.Name, 1, fmt.Sprintf("version %d has the fields of version %d", version, command.Version(c)))
	}
	if d.Err == nil && d.More() {
		d.Fail("Command", 0, "more than one kind, or an unknown field")
	}
	return c
}

// These functions read the table, so their rows cannot stand in the table's initializer.
func init() {
	bodies[command.KindEnvelope] = row("envelope", 2, writeEnvelope, readEnvelope)
	bodies[command.KindAttempt] = row("attempt", 1, writeAttempt, readAttempt)
}

func envelopeHolds(k command.Kind) bool { return k.Recorded() || k.HasTag() }

func writeEnvelope(e *wire.Encoder, c command.Envelope) {
	if c.Command == nil || !envelopeHolds(c.Command.CommandKind()) {
		e.Err = wire.Unencodable("command", fmt.Sprintf("%T", c.Command), "takes neither a note nor a condition")
		return
	}
	mark := e.Begin(1)
	Write(e, c.Command)
	e.End(mark)
	value.WriteOrigin(e, 2, &c.Note.Origin)
	for _, ms := range c.Note.SilentMs {
		value.WriteNumber(e, 5, uint64(ms))
	}
	if c.IfRevision != nil {
		value.WriteNumber(e, 6, *c.IfRevision)
	}
	e.Str(7, c.Note.Reason)
}

func readEnvelope(d *wire.Decoder) (c command.Envelope) {
	outer, found := d.Begin(1)
	if !found {
		d.Fail("Envelope", 1, "is missing")
		return c
	}
	c.Command = read(d, "Envelope", envelopeHolds)
	d.Finish("Command", outer)
	c.Note.Origin = value.ReadOrigin(d, 2)
	for range d.Count(5) {
		c.Note.SilentMs = append(c.Note.SilentMs, uint32(value.ReadNumber(d, 5, math.MaxUint32)))
	}
	if d.Count(6) > 0 {
		revision := value.ReadNumber(d, 6, math.MaxUint64)
		c.IfRevision = &revision
	}
	c.Note.Reason = d.Str(7)
	return c
}

func attemptHolds(k command.Kind) bool {
	switch k {
	case command.KindRegister, command.KindDeregister, command.KindSessionPublish, command.KindPublishBatch, command.KindEnvelope:
		return true
	}
	return false
}

func writeAttempt(e *wire.Encoder, c command.Attempt) {
	if c.Command == nil || !attemptHolds(c.Command.CommandKind()) {
		e.Err = wire.Unencodable("command", fmt.Sprintf("%T", c.Command), "cannot stand in an attempt")
		return
	}
	e.Uint(1, c.ID)
	e.Uint(2, c.Term)
	mark := e.Begin(3)
	Write(e, c.Command)
	e.End(mark)
}

func readAttempt(d *wire.Decoder) command.Attempt {
	c := command.Attempt{ID: d.Uint64(1), Term: d.Uint64(2)}
	outer, found := d.Begin(3)
	if !found {
		d.Fail("Attempt", 3, "is missing")
		return c
	}
	c.Command = read(d, "Attempt", attemptHolds)
	d.Finish("Command", outer)
	return c
}
