package configzip

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

const (
	// entriesPerItem allows for folders, and for the files that macOS adds.
	entriesPerItem = 4
	// directoryMark starts each record in a zip's directory.
	directoryMark = "PK\x01\x02"
	// bytesPerEntry is the memory of an entry without its names and its text, here and in the plan of an import.
	bytesPerEntry = 1200
	copyBuffer    = 16 << 10
)

// entry is a file in a zip. Its name has forward slashes and no folder above the groups.
type entry struct {
	name string
	file *zip.File
}

// entriesOf lists the files of a zip without unpacking any.
func entriesOf(data string, limits Limits) ([]entry, error) {
	// Counted first, because zip.NewReader allocates for each.
	count := strings.Count(data, directoryMark)
	if most := entriesPerItem * (limits.Items + 1); count > most {
		return nil, fmt.Errorf("%w: it has more than %d entries", ErrTooLarge, most)
	}
	if err := limits.reserve(int64(count)*bytesPerEntry + namesSize(data)); err != nil {
		return nil, err
	}
	r, err := zip.NewReader(strings.NewReader(data), int64(len(data)))
	switch {
	case err == nil, errors.Is(err, zip.ErrInsecurePath): // no name becomes a path here
	case strings.HasPrefix(data, "PK"):
		return nil, fmt.Errorf("%w: %w", ErrDamaged, err)
	default:
		return nil, ErrNotZip
	}
	var entries []entry
	for _, f := range r.File {
		name := strings.TrimPrefix(strings.ReplaceAll(config.RepairUTF8(f.Name), `\`, "/"), "./")
		if name != "" && !strings.HasSuffix(name, "/") && !f.Mode().IsDir() && !isResourceFork(name) {
			entries = append(entries, entry{name, f})
		}
	}
	if top := topFolder(entries); top != "" {
		for i := range entries {
			entries[i].name = strings.TrimPrefix(entries[i].name, top)
		}
	}
	return entries, nil
}

// namesSize is the memory of the names, extra fields and comments in a zip's directory.
func namesSize(data string) (size int64) {
	const lengthsAt, lengths, nameCopies = 24, 3, 4 // from the end of the mark; two bytes each
	for rest, found := data, true; ; {
		if _, rest, found = strings.Cut(rest, directoryMark); !found || len(rest) < lengthsAt+2*lengths {
			return nameCopies * min(size, int64(len(data)))
		}
		for i := range lengths {
			size += int64(rest[lengthsAt+2*i]) | int64(rest[lengthsAt+2*i+1])<<8
		}
	}
}

// isResourceFork reports whether macOS made a file for the attributes of another.
func isResourceFork(name string) bool {
	return strings.HasPrefix(name, "__MACOSX/") && strings.HasPrefix(path.Base(name), "._")
}

// isLitter reports whether a file manager made a file.
func isLitter(name string) bool {
	return slices.Contains([]string{".DS_Store", "Thumbs.db", "desktop.ini"}, path.Base(name))
}

func isMetadata(name string) bool { return name == metadataV2 || name == metadataV1 }

// topFolder is the folder, with its slash, that was packed instead of its contents, or "". It differs
// from a single group in that it holds metadata and folders, or only folders.
func topFolder(entries []entry) (top string) {
	var folders, files, metadata bool
	for _, e := range entries {
		if isLitter(e.name) {
			continue
		}
		first, rest, found := strings.Cut(e.name, "/")
		if !found || first == "" || first == ".." || top != "" && top != first+"/" {
			return ""
		}
		switch top = first + "/"; {
		case isMetadata(rest):
			metadata = true
		case strings.Contains(rest, "/"):
			folders = true
		default:
			files = true
		}
	}
	if folders && (metadata || !files) {
		return top
	}
	return ""
}

// names are the group and dataId of an entry; ok is false if it is not GROUP/DATAID.
func (e entry) names() (group, dataID string, ok bool) {
	group, dataID, _ = strings.Cut(e.name, "/")
	plain := func(name string) bool { return name != "" && name == escapeName(name) }
	ok = plain(group) && plain(dataID) && !strings.Contains(dataID, "/") && e.file.Mode().IsRegular()
	return unescapeName(group), unescapeName(dataID), ok
}

func (e entry) tooLarge() bool { return e.file.UncompressedSize64 > config.MaxContent }

// checkSize refuses entries that say they hold too much. archive/zip refuses to unpack more than they say.
func checkSize(entries []entry, limits Limits) error {
	var total int64
	for _, e := range entries {
		if limits.SkipBad && e.tooLarge() && !isMetadata(e.name) {
			continue // never unpacked
		}
		if e.file.UncompressedSize64 > uint64(limits.Bytes-total) {
			return fmt.Errorf("%w: it unpacks to more than %d bytes", ErrTooLarge, limits.Bytes)
		}
		total += int64(e.file.UncompressedSize64)
	}
	return nil
}

// text unpacks an entry, whose size the caller has reserved, through a buffer.
func (e entry) text(buffer []byte) (string, error) {
	var b strings.Builder
	b.Grow(int(e.file.UncompressedSize64))
	r, err := e.file.Open()
	if err == nil {
		defer r.Close()
		_, err = io.CopyBuffer(&b, r, buffer)
	}
	if err != nil {
		return "", fmt.Errorf("%w: entry %.400q: %w", ErrDamaged, e.name, err)
	}
	return b.String(), nil
}
