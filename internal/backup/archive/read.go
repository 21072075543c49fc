package archive

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// File is a backup whose checksums and manifest have been verified.
type File struct {
	Manifest Manifest
	from     io.ReaderAt
	offset   int64 // of the snapshot
	found    survey
}

// Visitor is shown each whole record but those of the timeline, in order and with its encoded text. It must
// not change the record, which is valid during the call.
type Visitor func(r *codec.Record, text string)

// Open verifies the SHA-256 of a backup of size bytes, and compares its manifest with its
// records, in constant memory. from must stay open while the File is used. Errors match
// ErrNotBackup, ErrDamaged or ErrNewer. Visitors share the pass over the records.
func Open(from io.ReaderAt, size int64, visitors ...Visitor) (*File, error) {
	head := bufio.NewReaderSize(io.NewSectionReader(from, 0, size), maxManifest)
	first, _ := head.ReadSlice('\n') // an incomplete line fails one of the next three checks
	if !bytes.HasPrefix(first, []byte(magic)) {
		return nil, ErrNotBackup
	}
	if err := checkSum(from, size); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if string(first) != firstLine {
		return nil, fmt.Errorf("%w: its format is %.40q; use that version", ErrNewer, bytes.TrimSpace(first))
	}
	line, _ := head.ReadSlice('\n')
	f := &File{from: from, offset: int64(len(firstLine) + len(line))}
	if err := json.Unmarshal(line, &f.Manifest); err != nil {
		return nil, fmt.Errorf("%w: manifest: %w", ErrDamaged, err)
	}
	if m := f.Manifest; m.Level > codec.Level {
		return nil, fmt.Errorf("%w: it has feature level %d, this build knows %d; use version %q or later",
			ErrNewer, m.Level, codec.Level, m.Version)
	}
	if err := f.checkManifest(size, visitors); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return f, nil
}

func checkSum(from io.ReaderAt, size int64) error {
	all, hash, want := io.NewSectionReader(from, 0, size), sha256.New(), make([]byte, sha256.Size)
	if _, err := io.CopyN(hash, all, max(0, size-sha256.Size)); err != nil {
		return err
	}
	if _, err := io.ReadFull(all, want); err != nil {
		return err
	}
	if !bytes.Equal(hash.Sum(nil), want) {
		return fmt.Errorf("its %d bytes do not match its SHA-256", size)
	}
	return nil
}

func (f *File) checkManifest(size int64, visitors []Visitor) error {
	if have := size - f.offset - sha256.Size; have != f.Manifest.StateBytes {
		return fmt.Errorf("the state has %d bytes, the manifest says %d", have, f.Manifest.StateBytes)
	}
	var decoded codec.Record
	header, err := eachRecord(f.Snapshot(), func(r record) (err error) {
		if len(visitors) == 0 || r.kind == codec.RecordEvent || r.kind == codec.RecordMinute {
			return f.found.add(r)
		}
		text := string(r.bytes)
		decoded, err = codec.DecodeRecord(text)
		if err != nil {
			return err
		}
		for _, visit := range visitors {
			visit(&decoded, text)
		}
		r.decoded = &decoded
		return f.found.add(r)
	})
	if err != nil {
		return err
	}
	if f.found.finish(header); f.found.Contents != f.Manifest.BackupContents {
		return fmt.Errorf("it holds %+v, the manifest says %+v", f.found.Contents, f.Manifest.BackupContents)
	}
	return nil
}

// Snapshot reads the state of the backup, in the format of a snapshot file.
func (f *File) Snapshot() io.Reader {
	return io.NewSectionReader(f.from, f.offset, f.Manifest.StateBytes)
}

// Load builds the state in memory with every check that a node makes, and returns its
// services. The error matches ErrDamaged.
func (f *File) Load() (*registry.State, error) {
	s, _, err := state.Read(f.Snapshot())
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	return s.Reg, nil
}
