package configzip

import (
	"archive/zip"
	"bytes"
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

// PackCost is about the memory that Pack takes for some items, beside what it reserves itself.
func PackCost(items int) int {
	const compressor, perItem = 1 << 20, 3 << 10
	return compressor + items*perItem
}

// Pack is Write into memory, which it reserves as the zip grows. Beyond MaxPacked it fails with ErrTooLarge.
func Pack(format Format, items []Item, modified time.Time, reserve func(bytes int) error) ([]byte, error) {
	out := pieces{reserve: reserve}
	if err := Write(&out, format, items, modified); err != nil {
		return nil, err
	}
	return bytes.Join(out.list, nil), nil
}

// pieces is a buffer that never copies to grow.
type pieces struct {
	reserve func(bytes int) error
	list    [][]byte
	size    int
}

func (p *pieces) Write(b []byte) (int, error) {
	if p.size += len(b); p.size > MaxPacked {
		return 0, ErrTooLarge
	}
	if err := p.reserve(2 * len(b)); err != nil { // the pieces are joined in the end
		return 0, err
	}
	p.list = append(p.list, bytes.Clone(b))
	return len(b), nil
}
