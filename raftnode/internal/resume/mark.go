// Package resume lets a node that restarts without a majority serve what it had applied. Raft stores no
// commit index, so a running node records how far it has applied, and a restarted one replays its log that
// far. See raftnode/DESIGN.md. Keeper.Run is its only goroutine.
package resume

import (
	"encoding/binary"
	"hash/crc32"
)

// markFile is overwritten in place, within one sector. That needs no free space, and a torn write
// only costs the stale reads of one restart.
const (
	markFile = "applied"
	markSize = 3*8 + 4
)

// mark is how far a node had come.
type mark struct {
	// index is Raft's index of the last entry applied. The log is committed up to it.
	index uint64
	// servedMs is when the node last served clients, 0 if it has stopped for a cause. contactMs is when it
	// was last known to be current. Both are milliseconds since 1970.
	servedMs, contactMs int64
}

// encode seals a mark with owner, so that it does not count for another cluster or incarnation.
func (m mark) encode(owner string) []byte {
	b := make([]byte, 0, markSize)
	for _, n := range [...]uint64{m.index, uint64(m.servedMs), uint64(m.contactMs)} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	return binary.BigEndian.AppendUint32(b, seal(b, owner))
}

// decodeMark returns the zero mark for anything but what encode wrote for owner.
func decodeMark(b []byte, owner string) mark {
	if len(b) != markSize || binary.BigEndian.Uint32(b[24:]) != seal(b[:24], owner) {
		return mark{}
	}
	return mark{
		index:    binary.BigEndian.Uint64(b),
		servedMs: int64(binary.BigEndian.Uint64(b[8:])), contactMs: int64(binary.BigEndian.Uint64(b[16:])),
	}
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func seal(b []byte, owner string) uint32 {
	return crc32.Update(crc32.Checksum(b, castagnoli), castagnoli, []byte(owner))
}
