package codec

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/rollcall-io/rollcall/internal/codec/wire"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// In a file from command.LevelHistory on, a version names an earlier one of its key in place of an equal
// content. Digests and DecodeRecord know only whole records, which do not change when that one goes.

// configVersionTag begins the record of a version.
var configVersionTag = string(protowire.AppendTag(nil, protowire.Number(RecordConfigVersion), protowire.BytesType))

func mayRefer[T string | []byte](level uint32, record T) bool {
	n := len(configVersionTag)
	return level >= command.LevelHistory && len(record) > n && string(record[:n]) == configVersionTag
}

// readStoredVersion is nil for what is not well-formed; DecodeRecord says why.
func readStoredVersion(record string) (r *ConfigVersion, contentOf uint64) {
	d := wire.NewDecoder(record)
	outer, _ := d.Begin(protowire.Number(RecordConfigVersion))
	r = readVersionBeforeReference(d)
	contentOf = d.Uint64(fieldContentOf)
	r.Version.UnchangedSince = d.Uint64(fieldUnchangedSince)
	if d.Finish("Record", outer); d.Err != nil || d.More() {
		return nil, 0
	}
	return r, contentOf
}

// Packer is given the records of one file in order, and replaces contents by references.
type Packer struct {
	// Level is that of the file.
	Level uint32

	key       config.Key
	revisions map[string]uint64
}

// Pack is a whole record as the file stores it.
func (p *Packer) Pack(record []byte) []byte {
	if !mayRefer(p.Level, record) {
		return record
	}
	r, _ := readStoredVersion(string(record))
	if r == nil || r.Version.Deleted() {
		return record
	}
	if p.revisions == nil || r.Key != p.key {
		p.key, p.revisions = r.Key, make(map[string]uint64)
	}
	v := &r.Version
	first := p.revisions[v.Content]
	if first == 0 {
		p.revisions[v.Content] = v.Revision
		return record
	}
	v.Content = ""
	return appendStoredVersion(nil, r.Key, v, first)
}

// Unpacker is the inverse of Packer.
type Unpacker struct {
	// Level is that of the file.
	Level uint32

	key      config.Key
	contents map[uint64]string
}

// Unpack is the whole record of a stored one that holds a reference, and nil for any other.
func (u *Unpacker) Unpack(record []byte) ([]byte, error) {
	if !mayRefer(u.Level, record) {
		return nil, nil
	}
	r, contentOf := readStoredVersion(string(record))
	if r == nil {
		return nil, nil
	}
	if u.contents == nil || r.Key != u.key {
		u.key, u.contents = r.Key, make(map[uint64]string)
	}
	v := &r.Version
	if contentOf == 0 {
		u.contents[v.Revision] = v.Content
		return nil, nil
	}
	if v.Content != "" || u.contents[contentOf] == "" {
		return nil, fmt.Errorf("revision %d of configuration %s cannot have the content of revision %d", v.Revision, r.Key, contentOf)
	}
	v.Content = u.contents[contentOf]
	return AppendConfigVersion(nil, r.Key, v), nil
}
