package wal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"
)

const (
	// codecID names the record format in segment headers; the library reserves lower ids.
	codecID = 1 << 16
	// headLen covers index, term, time of append, length of the extensions and type.
	headLen = 8 + 8 + 8 + 4 + 1
	crcLen  = 4
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func appendCRC(b []byte) []byte {
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

func intact(b []byte) bool {
	end := len(b) - crcLen
	return binary.BigEndian.Uint32(b[end:]) == crc32.Checksum(b[:end], castagnoli)
}

// encode makes the records of entries; docs/formats.md describes them.
func encode(entries []*raft.Log) []types.LogEntry {
	records := make([]types.LogEntry, len(entries))
	for i, e := range entries {
		b := make([]byte, 0, headLen+len(e.Extensions)+len(e.Data)+crcLen)
		b = binary.BigEndian.AppendUint64(b, e.Index)
		b = binary.BigEndian.AppendUint64(b, e.Term)
		b = binary.BigEndian.AppendUint64(b, uint64(e.AppendedAt.UnixMicro()))
		b = binary.BigEndian.AppendUint32(b, uint32(len(e.Extensions)))
		b = append(b, byte(e.Type))
		b = append(b, e.Extensions...)
		records[i] = types.LogEntry{Index: e.Index, Data: appendCRC(append(b, e.Data...))}
	}
	return records
}

// decode reads a record and keeps no reference to it.
func decode(b []byte, e *raft.Log) error {
	if len(b) < headLen+crcLen || !intact(b) {
		return fmt.Errorf("%w: the record does not match its checksum", ErrCorrupt)
	}
	body, extensions := b[headLen:len(b)-crcLen], binary.BigEndian.Uint32(b[24:])
	if uint64(extensions) > uint64(len(body)) {
		return fmt.Errorf("%w: %d bytes of extensions in a record of %d", ErrCorrupt, extensions, len(b))
	}
	*e = raft.Log{
		Index: binary.BigEndian.Uint64(b), Term: binary.BigEndian.Uint64(b[8:]), Type: raft.LogType(b[28]),
		AppendedAt: time.UnixMicro(int64(binary.BigEndian.Uint64(b[16:]))).UTC(),
		Extensions: append([]byte(nil), body[:extensions]...),
		Data:       append([]byte(nil), body[extensions:]...),
	}
	return nil
}
