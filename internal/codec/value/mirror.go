package value

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// WriteMirror writes the fields of a mirror's record.
func WriteMirror(e *wire.Encoder, m *mirror.Mirror) {
	e.Str(1, m.Namespace)
	e.Str(2, m.Link)
	e.Str(3, m.Source)
	e.Str(4, m.Cluster)
	e.Uint(5, m.Index)
	e.Int(6, m.Contact)
	e.Int(7, m.TTLMs)
	e.Bool(8, m.Stale)
	e.Int(9, m.HoldUntil)
	e.Uint(10, uint64(m.Missing))
	e.Uint(11, uint64(m.Outdated))
	e.Uint(12, uint64(m.Held))
	e.Uint(13, m.In)
	e.Str(14, m.Problem)
}

// ReadMirror is the inverse of WriteMirror.
func ReadMirror(d *wire.Decoder) mirror.Mirror {
	return mirror.Mirror{
		Namespace: d.Str(1), Link: d.Str(2), Source: d.Str(3), Cluster: d.Str(4), Index: d.Uint64(5), Contact: d.Int(6), TTLMs: d.Int(7),
		Stale: d.Bool(8), HoldUntil: d.Int(9), Gaps: mirror.Gaps{Missing: d.Uint32(10), Outdated: d.Uint32(11), Held: d.Uint32(12), In: d.Uint64(13)},
		Problem: d.Str(14),
	}
}

// WriteLoan writes the fields of a loan.
func WriteLoan(e *wire.Encoder, l *mirror.Loan) {
	e.Str(1, l.Link)
	e.Str(2, l.Namespace)
	e.Int(3, l.DurationMs)
	e.Uint(4, l.Renewed)
	e.Bool(5, l.Expired)
	e.Str(6, l.FirstReader)
}

// ReadLoan is the inverse of WriteLoan.
func ReadLoan(d *wire.Decoder) mirror.Loan {
	return mirror.Loan{Link: d.Str(1), Namespace: d.Str(2), DurationMs: d.Int(3), Renewed: d.Uint64(4), Expired: d.Bool(5), FirstReader: d.Str(6)}
}

// WriteMirrorUpdate writes the fields of that command.
func WriteMirrorUpdate(e *wire.Encoder, c mirror.Update) {
	e.Uint(1, c.Term)
	writeEach(e, 2, c.Mirrors, WriteMirror)
	writeEach(e, 3, c.Services, func(e *wire.Encoder, c *mirror.Change) {
		WriteServiceKey(e, c.Key)
		writeEach(e, 3, c.Put, WriteSpec)
		WriteAddresses(e, 4, c.Remove)
	})
	e.Bool(4, c.Bulk)
	e.Str(5, c.Drop)
}

// ReadMirrorUpdate is the inverse of WriteMirrorUpdate.
func ReadMirrorUpdate(d *wire.Decoder) mirror.Update {
	spec := func(d *wire.Decoder) (s registry.Spec) {
		ReadSpec(d, &s)
		return s
	}
	change := func(d *wire.Decoder) mirror.Change {
		return mirror.Change{Key: ReadServiceKey(d), Put: readEach(d, 3, "Spec", spec), Remove: ReadAddresses(d, 4)}
	}
	return mirror.Update{
		Term: d.Uint64(1), Mirrors: readEach(d, 2, "Mirror", ReadMirror), Services: readEach(d, 3, "MirrorChange", change), Bulk: d.Bool(4), Drop: d.Str(5),
	}
}

// WriteLend writes the fields of that command.
func WriteLend(e *wire.Encoder, c mirror.Lend) {
	writeEach(e, 1, c.Loans, WriteLoan)
	e.Bool(2, c.Forget)
}

// ReadLend is the inverse of WriteLend.
func ReadLend(d *wire.Decoder) mirror.Lend {
	return mirror.Lend{Loans: readEach(d, 1, "Loan", ReadLoan), Forget: d.Bool(2)}
}

// WriteKeep writes the fields of that command and record.
func WriteKeep(e *wire.Encoder, k mirror.Keep) {
	e.Str(1, k.Namespace)
	e.Int(2, k.Until)
}

// ReadKeep is the inverse of WriteKeep.
func ReadKeep(d *wire.Decoder) mirror.Keep { return mirror.Keep{Namespace: d.Str(1), Until: d.Int(2)} }

func writeEach[T any](e *wire.Encoder, num protowire.Number, items []T, write func(*wire.Encoder, *T)) {
	for i := range items {
		mark := e.Begin(num)
		write(e, &items[i])
		e.End(mark)
	}
}

func readEach[T any](d *wire.Decoder, num protowire.Number, message string, read func(*wire.Decoder) T) (items []T) {
	for range d.Count(num) {
		outer, _ := d.Begin(num)
		items = append(items, read(d))
		d.Finish(message, outer)
	}
	return items
}
