package configzip

import (
	"archive/zip"
	"fmt"
	"io"
	"time"
)

// Write packs items that have valid names, in their order. All entries are dated modified. Errors:
// ErrDuplicate, before anything is written, and those of w.
func Write(w io.Writer, format Format, items []Item, modified time.Time) error {
	seen := make(map[string]bool, len(items))
	for _, item := range items {
		if seen[item.Name()] {
			return fmt.Errorf("%w: %q", ErrDuplicate, item.Name())
		}
		seen[item.Name()] = true
	}
	z := zip.NewWriter(w)
	add := func(name, text string) error {
		f, err := z.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified})
		if err == nil {
			_, err = io.WriteString(f, text)
		}
		return err
	}
	for _, item := range items {
		if err := add(escapeName(item.Group)+"/"+escapeName(item.DataID), item.Content); err != nil {
			return err
		}
	}
	if name, text := format.metadata(items); text != "" {
		if err := add(name, text); err != nil {
			return err
		}
	}
	return z.Close()
}

func (f Format) metadata(items []Item) (name, text string) {
	if f == V1 {
		return metadataV1, formatV1(items)
	}
	return metadataV2, formatV2(items)
}

// WriteCost is about the memory that Write takes for some configurations with contents of so many bytes, the
// buffer of the result included.
func WriteCost(items, contents int) int {
	const compressor, perItem = 1 << 20, 3 << 10
	return compressor + items*perItem + min(contents, MaxPacked)*2
}
