package codec

import (
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/value"
	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
)

// ConfigVersion is one version of a configuration. Its MD5 is not stored.
type ConfigVersion struct {
	Key     config.Key
	Version config.Version
}

// AppendConfigVersion appends the record of one version of a configuration.
func AppendConfigVersion(b []byte, k config.Key, v *config.Version) []byte {
	return appendStoredVersion(b, k, v, 0)
}

// fieldContentOf holds a reference; see Packer.
const fieldContentOf = 28

const fieldUnchangedSince = 29

func appendStoredVersion(b []byte, k config.Key, v *config.Version, contentOf uint64) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordConfigVersion))
	value.WriteConfig(e, k, v.Gray, &v.Value)
	e.Uint(15, v.Revision)
	e.Uint(16, v.Number)
	e.Uint(17, v.Replaces)
	e.Uint(18, v.ID)
	e.Int(19, v.Created)
	e.Int(20, v.Time)
	value.WriteOrigin(e, 21, &v.Author)
	e.Str(24, v.Reason)
	value.WriteCause(e, 25, v.Cause)
	e.Uint(fieldContentOf, contentOf)
	e.Uint(fieldUnchangedSince, v.UnchangedSince)
	e.End(mark)
	return e.Buf
}

// readConfigVersion reads a whole record, which has no reference.
func readConfigVersion(d *wire.Decoder) *ConfigVersion {
	r := readVersionBeforeReference(d)
	r.Version.UnchangedSince = d.Uint64(fieldUnchangedSince)
	return r
}

func readVersionBeforeReference(d *wire.Decoder) *ConfigVersion {
	r := new(ConfigVersion)
	v := &r.Version
	r.Key, v.Gray, v.Value = value.ReadConfig(d)
	v.Revision, v.Number, v.Replaces, v.ID = d.Uint64(15), d.Uint64(16), d.Uint64(17), d.Uint64(18)
	v.Created, v.Time, v.Author = d.Int(19), d.Int(20), value.ReadOrigin(d, 21)
	v.Reason, v.Cause = d.Str(24), value.ReadCause(d, 25)
	return r
}

// AppendDraft appends the record of a draft.
func AppendDraft(b []byte, d *config.Draft) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordDraft))
	value.WriteDraft(e, d)
	e.End(mark)
	return e.Buf
}

// AppendDecision appends the record of what became of a draft.
func AppendDecision(b []byte, d *config.Decision) []byte {
	e := &wire.Encoder{Buf: b}
	mark := e.Begin(protowire.Number(RecordDecision))
	draft := e.Begin(1)
	value.WriteDraft(e, &d.Draft)
	e.End(draft)
	e.Uint(2, uint64(d.Keys))
	e.Uint(3, uint64(d.Outcome))
	value.WriteOrigin(e, 4, &d.By)
	e.Str(7, d.Reason)
	e.Int(8, d.Time)
	e.Uint(9, d.Successor)
	e.End(mark)
	return e.Buf
}

func readDecision(d *wire.Decoder) *config.Decision {
	r := new(config.Decision)
	outer, found := d.Begin(1)
	if !found {
		d.Fail("DraftDecision", 1, "is missing")
		return r
	}
	r.Draft = value.ReadDraft(d)
	d.Finish("ConfigDraft", outer)
	r.Keys = d.Uint32(2)
	r.Outcome = config.Outcome(d.Uint(3, uint64(config.Replaced)))
	r.By = value.ReadOrigin(d, 4)
	r.Reason = d.Str(7)
	r.Time = d.Int(8)
	r.Successor = d.Uint64(9)
	return r
}
