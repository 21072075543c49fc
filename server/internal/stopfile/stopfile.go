// Package stopfile carries data from a node's clean stop to its next start, and to no other. It starts no goroutines.
package stopfile

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

const format = 1

// MaxAge bounds the downtime. Nothing else tells a disk that was set back to a snapshot from one that has not been used since.
const MaxAge = 10 * time.Minute

// header is the first of the file's JSON lines.
type header struct {
	Format  int
	Run     string
	Written time.Time
	// Born is when the file system made the file, which differs in a copy. It is 0 where that is not known.
	Born int64
}

// Write stores what fill encodes, for the run that has just ended. After an error there is no new file.
func Write(path, run string, fill func(*json.Encoder) error) error {
	return atomicfile.Write(path, 0o600, func(f *os.File) error {
		packed, err := gzip.NewWriterLevel(f, gzip.BestSpeed)
		if err != nil {
			return err
		}
		out := json.NewEncoder(packed)
		if err := out.Encode(header{Format: format, Run: run, Written: time.Now(), Born: born(f.Name())}); err != nil {
			return err
		}
		return errors.Join(fill(out), packed.Close())
	})
}

// Take deletes the file durably, and returns its content if that is whole, recent and from the given run.
// Without a file the error is an fs.ErrNotExist.
func Take(path, run string) (*json.Decoder, error) {
	removePartial(path)
	made := born(path)
	packed, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(os.Remove(path), atomicfile.SyncDir(filepath.Dir(path))); err != nil {
		return nil, err
	}
	h, in, err := unpack(packed)
	age := time.Since(h.Written)
	switch {
	case err != nil:
		return nil, fmt.Errorf("the file is damaged: %w", err)
	case h.Format != format:
		return nil, fmt.Errorf("the file has format %d, and this version reads %d", h.Format, format)
	case run == "" || h.Run != run:
		return nil, errors.New("the file is not from the last run on this data directory")
	case h.Born != made:
		return nil, errors.New("the file is a copy")
	case age < 0:
		return nil, errors.New("the clock has gone back since the stop")
	case age > MaxAge:
		return nil, fmt.Errorf("the node was down for over %v", MaxAge)
	}
	return in, nil
}

// unpack reads everything twice, because gzip's checksum comes last.
func unpack(packed []byte) (h header, rest *json.Decoder, err error) {
	text, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return h, nil, err
	}
	if _, err := io.Copy(io.Discard, text); err != nil {
		return h, nil, err
	}
	if err := text.Reset(bytes.NewReader(packed)); err != nil {
		return h, nil, err
	}
	rest = json.NewDecoder(text)
	err = rest.Decode(&h)
	return h, rest, err
}

// removePartial removes what a kill during Write has left. That only takes room, so errors do not matter.
func removePartial(path string) {
	dir := filepath.Dir(path)
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), filepath.Base(path)+".") && strings.HasSuffix(e.Name(), atomicfile.Partial) {
			_ = os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
