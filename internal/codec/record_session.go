package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// SessionMark is the mark of a closed session, by ID, or of the starts of a node that it
// has left behind, by Node: all before Epoch. It stands while the entry time is below
// Until, in milliseconds. A mark with both ID and Node holds in Epoch the sequence number of
// a session that publishes nothing.
type SessionMark struct {
	ID    string
	Node  string
	Epoch uint64
	Until int64
}

// Claim is an owner of an instance that waits behind another: a session, or with an empty
// Session the beats, and the instance as that owner put it.
type Claim struct {
	Session string
	Spec    registry.Spec
	Until   int64
}

// AppendSession appends the record of a session, without its publications.
func AppendSession(b []byte, s *registry.Session) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordSession))
	value.WriteSessionInfo(e, &s.SessionInfo)
	value.WritePosition(e, 7, s.Created)
	e.Uint(9, s.Published)
	e.Uint(10, s.Sequence)
	e.End(mark)
	return e.Buf
}

// AppendPublication appends the record of what a session publishes in one service.
func AppendPublication(b []byte, session string, p *registry.Publication) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordPublication))
	value.WriteServiceKey(e, p.Service)
	e.Str(3, session)
	value.WriteAddresses(e, 4, p.Addresses)
	e.End(mark)
	return e.Buf
}

// AppendCovered appends the record of the owners that wait behind the one of an instance,
// the newest first. Their specs are written without the address, which is the key's.
func AppendCovered(b []byte, k registry.InstanceKey, claims []Claim) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordCovered))
	value.WriteInstanceKey(e, k)
	for i := range claims {
		mark := e.Begin(6)
		e.Str(1, claims[i].Session)
		inner := e.Begin(3)
		spec := claims[i].Spec
		spec.Address = registry.Address{}
		value.WriteSpec(e, &spec)
		e.End(inner)
		e.Int(4, claims[i].Until)
		e.End(mark)
	}
	e.End(mark)
	return e.Buf
}

// AppendSessionMark appends the mark of a closed session or of a node's former starts.
func AppendSessionMark(b []byte, m SessionMark) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordSessionMark))
	e.Str(1, m.ID)
	e.Str(2, m.Node)
	e.Uint(3, m.Epoch)
	e.Int(4, m.Until)
	e.End(mark)
	return e.Buf
}

func sessionOf(d *wire.Decoder) *registry.Session {
	return &registry.Session{
		SessionInfo: value.ReadSessionInfo(d), Created: value.ReadPosition(d, 7), Published: d.Uint64(9), Sequence: d.Uint64(10),
	}
}

func publicationOf(d *wire.Decoder, r *Record) {
	r.Publication.Service, r.Publisher = value.ReadServiceKey(d), d.Str(3)
	r.Publication.Addresses = value.ReadAddresses(d, 4)
}

func coveredOf(d *wire.Decoder, r *Record) {
	r.Covered = value.ReadInstanceKey(d)
	if n := d.Count(6); n > 0 {
		r.Claims = make([]Claim, n)
		for i := range r.Claims {
			outer, _ := d.Begin(6)
			c := &r.Claims[i]
			c.Session = d.Str(1)
			value.ReadNestedSpec(d, &c.Spec)
			if c.Spec.Address != (registry.Address{}) {
				d.Fail("Claim", 3, "has an address of its own")
			}
			c.Spec.Address, c.Until = r.Covered.Address(), d.Int(4)
			d.Finish("Claim", outer)
		}
	}
}
