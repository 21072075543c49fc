package archive

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/fsm/state"
)

// maxHeld bounds the compressed state that a Backup keeps in memory, in bytes.
const maxHeld = 8 << 20

// Backup is a captured state with its manifest, ready to be written. It shares its values
// with the live state. It is not safe for concurrent use.
type Backup struct {
	Manifest Manifest
	capture  *state.Capture
	head     []byte
	// held is the compressed state, or nil beyond maxHeld.
	held [][]byte
}

// New compresses the state, since the manifest has its size. Beyond maxHeld, Write does so again: the same
// state always gives the same bytes. So a backup needs no temporary file and works on a full disk.
func New(c *state.Capture, node, version string, now time.Time) (*Backup, error) {
	var found survey
	compressed := holder{limit: maxHeld}
	if err := writeState(&compressed, c, found.add); err != nil {
		return nil, err
	}
	found.finish(c.Header)
	m := Manifest{
		Node: node, Version: version, Created: now.UTC().Truncate(time.Second),
		BackupContents: found.Contents, StateBytes: compressed.size,
	}
	line, err := json.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode the manifest: %w", err)
	}
	return &Backup{Manifest: m, capture: c, head: fmt.Appendf(nil, "%s%s\n", firstLine, line), held: compressed.pieces}, nil
}

// Size is the length of the file in bytes.
func (b *Backup) Size() int64 { return int64(len(b.head)) + b.Manifest.StateBytes + sha256.Size }

// Write writes the whole file.
func (b *Backup) Write(to io.Writer) error {
	hash := sha256.New()
	hashed := io.MultiWriter(to, hash)
	if _, err := hashed.Write(b.head); err != nil {
		return err
	}
	if err := b.writeState(hashed); err != nil {
		return err
	}
	_, err := to.Write(hash.Sum(nil))
	return err
}

func (b *Backup) writeState(to io.Writer) error {
	if b.held == nil {
		return writeState(to, b.capture, func(record) error { return nil })
	}
	for _, piece := range b.held {
		if _, err := to.Write(piece); err != nil {
			return err
		}
	}
	return nil
}

// writeState writes the records of a state that belong in a backup as a snapshot. visit sees the others too.
func writeState(to io.Writer, c *state.Capture, visit func(record) error) error {
	w, err := snapshot.NewWriter(to, c.Header)
	if err != nil {
		return err
	}
	var sum state.Sum
	err = eachCaptured(c, func(r record) error {
		if r.kind.Info().InBackup {
			sum.Add(state.HashOf(r.bytes))
			w.Record(r.bytes)
		}
		return cmp.Or(w.Err(), visit(r))
	})
	if err != nil {
		return err
	}
	return w.Finish(sum.Digest())
}

// holder counts the bytes that are written to it, and keeps them unless they exceed its limit.
type holder struct {
	limit, size int64
	pieces      [][]byte
}

func (h *holder) Write(b []byte) (int, error) {
	h.size += int64(len(b))
	if h.size <= h.limit {
		h.pieces = append(h.pieces, bytes.Clone(b))
	} else {
		h.pieces = nil
	}
	return len(b), nil
}
