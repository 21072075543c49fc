package backups

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/backup/archive"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/agefile"
)

// save writes a verified backup of the present state. A pipe cannot take bytes back, and what is encrypted cannot be
// verified without the identity, so those go through memory.
func save(ctx context.Context, s *cli.Session, path string, recipients agefile.Recipients) (saved described, err error) {
	if !isStream(path) { // a pipe's reader may be asking for a passphrase
		defer s.Progress("saving").End()
	}
	saved = described{File: path, Encrypted: len(recipients) > 0}
	if isStream(path) || saved.Encrypted {
		err = create(s, path, func(to io.Writer) error {
			now, err := fetch(ctx, s)
			if err != nil {
				return err
			}
			saved.Manifest = now.Manifest
			saved.Bytes, err = recipients.Size(int64(len(now.plain)))
			if err != nil {
				return err
			}
			return now.write(to, recipients)
		})
		return saved, err
	}
	err = createFile(path, func(f *os.File) error {
		saved.Bytes, err = download(ctx, s, "saving", f)
		if err != nil {
			return err
		}
		saved.Manifest, err = verifyDownload(f, saved.Bytes)
		return err
	})
	return saved, err
}

// present is a verified backup of the cluster, in memory.
type present struct {
	archive.Manifest
	plain []byte
}

func fetch(ctx context.Context, s *cli.Session) (present, error) {
	var plain bytes.Buffer
	size, err := download(ctx, s, "saving", &plain)
	if err != nil {
		return present{}, err
	}
	manifest, err := verifyDownload(bytes.NewReader(plain.Bytes()), size)
	return present{manifest, plain.Bytes()}, err
}

// fetchOutline is fetch for a comparison.
func fetchOutline(ctx context.Context, s *cli.Session) (present, *outline.Outline, error) {
	defer s.Progress("comparing").End()
	var plain bytes.Buffer
	size, err := download(ctx, s, "comparing", &plain)
	if err != nil {
		return present{}, nil, err
	}
	file, outlined, err := outline.Open(bytes.NewReader(plain.Bytes()), size)
	if err != nil {
		return present{}, nil, fmt.Errorf("verify the download: %w", err)
	}
	return present{file.Manifest, plain.Bytes()}, outlined, nil
}

// isCurrent reports whether the cluster has surely applied nothing since the backup.
func (p present) isCurrent(ctx context.Context, s *cli.Session) bool {
	resp, err := s.API.Open(ctx, api.Request{Path: api.Path("namespaces")})
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	return resp.Header.Get("X-Rollcall-Index") == strconv.FormatUint(p.Index, 10)
}

func (p present) write(to io.Writer, recipients agefile.Recipients) error {
	err := recipients.Encrypt(to, func(w io.Writer) error {
		_, err := w.Write(p.plain)
		return err
	})
	if err != nil {
		return fmt.Errorf("write the backup: %w", err)
	}
	return nil
}

// download copies a backup of the present state. label is for its progress.
func download(ctx context.Context, s *cli.Session, label string, to io.Writer) (size int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	progress := s.Progress(label)
	defer progress.End()
	resp, err := s.API.Open(ctx, api.Request{Path: api.Path("backup"), Timeout: transferTimeout, Salvage: true})
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	if resp.Header.Get(apiv1.SalvageHeader) != "" {
		s.Note("Warning: this node is of a cluster that a recovery replaced. The backup holds its old data, not that of the running cluster.")
	}
	if buffer, inMemory := to.(*bytes.Buffer); inMemory {
		buffer.Grow(int(min(max(resp.ContentLength, 0), archive.MaxSize)))
	}
	size, err = io.Copy(io.MultiWriter(to, progress.OfBytes(resp.ContentLength)), io.LimitReader(resp.Body, archive.MaxSize))
	if err != nil {
		return 0, fmt.Errorf("download the backup: %w", err)
	}
	return size, nil
}

func verifyDownload(from io.ReaderAt, size int64) (archive.Manifest, error) {
	file, err := archive.Open(from, size)
	if err != nil {
		return archive.Manifest{}, fmt.Errorf("verify the download: %w", err)
	}
	return file.Manifest, nil
}
