package archive

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/fsm/state"
)

// Backup is a captured state with its manifest, ready to be written. It shares its values
// with the live state and never holds the file in memory. It is not safe for concurrent use.
type Backup struct {
	Manifest Manifest
	capture  *state.Capture
	head     []byte
}

// New makes one pass over the state to learn the manifest. The same state always gives the
// same bytes, so Write needs no temporary file and works on a full disk.
func New(c *state.Capture, node, version string, now time.Time) (*Backup, error) {
	var size counter
	contents, err := writeState(&size, c)
	if err != nil {
		return nil, err
	}
	m := Manifest{
		Node: node, Version: version, Created: now.UTC().Truncate(time.Second),
		BackupContents: contents, StateBytes: int64(size),
	}
	line, err := json.Marshal(m)
	if err != nil {
		return nil, fmt.Errorf("encode the manifest: %w", err)
	}
	return &Backup{Manifest: m, capture: c, head: fmt.Appendf(nil, "%s%s\n", firstLine, line)}, nil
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
	if _, err := writeState(hashed, b.capture); err != nil {
		return err
	}
	_, err := to.Write(hash.Sum(nil))
	return err
}

// writeState writes the records of a state that belong in a backup as a snapshot.
func writeState(to io.Writer, c *state.Capture) (Contents, error) {
	w, err := newRecordWriter(to, c.Header)
	if err != nil {
		return Contents{}, err
	}
	var found survey
	err = eachCaptured(c, func(r record) error {
		if r.kind.Info().InBackup {
			w.add(r.bytes)
		}
		if err := w.file.Err(); err != nil {
			return err
		}
		return found.add(r)
	})
	if err != nil {
		return Contents{}, err
	}
	found.finish(c.Header)
	return found.Contents, w.finish()
}

// counter counts the bytes that are written to it.
type counter int64

func (c *counter) Write(b []byte) (int, error) {
	*c += counter(len(b))
	return len(b), nil
}
