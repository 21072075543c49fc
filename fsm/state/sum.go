package state

import (
	"crypto/sha256"
	"encoding/binary"
	"math/bits"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Sum adds up 128-bit hashes of records, modulo 2^128: it does not depend on their
// order, and a record that changes costs one subtraction and one addition.
type Sum struct{ hi, lo uint64 }

// HashOf is the first half of the SHA-256 of a record's bytes.
func HashOf(record []byte) Sum {
	h := sha256.Sum256(record)
	return Sum{binary.BigEndian.Uint64(h[:8]), binary.BigEndian.Uint64(h[8:16])}
}

// Add adds the hash of a record that came.
func (s *Sum) Add(o Sum) {
	var carry uint64
	s.lo, carry = bits.Add64(s.lo, o.lo, 0)
	s.hi, _ = bits.Add64(s.hi, o.hi, carry)
}

// Sub subtracts the hash of a record that went.
func (s *Sum) Sub(o Sum) {
	var borrow uint64
	s.lo, borrow = bits.Sub64(s.lo, o.lo, 0)
	s.hi, _ = bits.Sub64(s.hi, o.hi, borrow)
}

// Digest is the sum as 16 bytes, big-endian.
func (s Sum) Digest() (d registry.Digest) {
	binary.BigEndian.PutUint64(d[:8], s.hi)
	binary.BigEndian.PutUint64(d[8:], s.lo)
	return d
}
