package configzip

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
)

const (
	// entriesPerItem allows for folders, and for the files that macOS adds.
	entriesPerItem = 4
	// directoryMark starts each record in a zip's directory.
	directoryMark = "PK\x01\x02"
)

// entry is a file in a zip. Its name has forward slashes and no folder above the groups.
type entry struct {
	name string
	file *zip.File
}

// entriesOf lists the files of a zip without unpacking any.
func entriesOf(data string, limits Limits) ([]entry, error) {
	// Counted first, because zip.NewReader allocates for each.
	if most := entriesPerItem * (limits.Items + 1); strings.Count(data, directoryMark) > most {
		return nil, fmt.Errorf("%w: it has more than %d entries", ErrTooLarge, most)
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

// unpackedSize is what the entries say they hold. archive/zip refuses to unpack more than that.
func unpackedSize(entries []entry, limits Limits) (int64, error) {
	var total int64
	for _, e := range entries {
		if e.file.UncompressedSize64 > uint64(limits.Bytes-total) {
			return 0, fmt.Errorf("%w: it unpacks to more than %d bytes", ErrTooLarge, limits.Bytes)
		}
		total += int64(e.file.UncompressedSize64)
	}
	return total, nil
}

// text unpacks an entry.
func (e entry) text() (string, error) {
	var b strings.Builder
	b.Grow(int(e.file.UncompressedSize64))
	r, err := e.file.Open()
	if err == nil {
		defer r.Close()
		_, err = io.CopyBuffer(&b, r, make([]byte, min(b.Cap()+1, 32<<10)))
	}
	if err != nil {
		return "", fmt.Errorf("%w: entry %.400q: %w", ErrDamaged, e.name, err)
	}
	return b.String(), nil
}

// fill gives an item the text of an entry.
func (e entry) fill(item *Item) error {
	if e.file.UncompressedSize64 > config.MaxContent {
		return fmt.Errorf("%w: entry %.400q has more than %d bytes", ErrTooLarge, e.name, config.MaxContent)
	}
	text, err := e.text()
	item.Content, item.Repaired = config.RepairUTF8(text), !utf8.ValidString(text)
	return err
}
