package configzip

import (
	"fmt"
	"slices"
	"strings"
)

// Limits bound what Read takes.
type Limits struct {
	// Items bounds the files other than metadata, Bytes the unpacked size of all.
	Items int
	Bytes int64
	// Reserve, unless nil, is told of memory before it is taken. Its error ends the reading.
	Reserve func(bytes int64) error
	// Within, unless nil, runs work whose memory is free again afterwards. Its error ends the reading.
	Within func(bytes int, work func() error) error
	// Admit, unless nil, is shown each item before any content is unpacked. Its error ends the reading.
	Admit func(*Item) error
	// OnlyUTF8 makes a content that would need repair an ErrNotUTF8.
	OnlyUTF8 bool
}

func (l Limits) reserve(bytes int64) error {
	if l.Reserve == nil {
		return nil
	}
	return l.Reserve(bytes)
}

// Archive is what a zip holds.
type Archive struct {
	Format Format
	// Items are in the order of the metadata in V2, else in that of the entries.
	Items []Item
	// Ignored is what cannot be imported.
	Ignored []Ignored
}

// Ignored is a name in a zip that gives no item.
type Ignored struct {
	Name   string
	Reason Reason
}

// Reason says why a name was ignored.
type Reason uint8

// The reasons.
const (
	NotGroupAndDataID Reason = iota
	NotInMetadata
	NoEntry
)

// Read unpacks a zip of either format, also one that was unpacked and packed again on Windows or macOS.
// Bytes that are not UTF-8 become U+FFFD. Without metadata an item's type follows its file extension.
func Read(data string, limits Limits) (*Archive, error) {
	entries, err := entriesOf(data, limits)
	if err != nil {
		return nil, err
	}
	if err := checkSize(entries, limits); err != nil {
		return nil, err
	}
	format, metadata, err := metadataOf(entries, limits)
	if err != nil {
		return nil, err
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return isMetadata(e.name) })
	if err := checkNames(entries, limits); err != nil {
		return nil, err
	}
	if format == V1 {
		return readV1(entries, metadata, limits)
	}
	return readV2(entries, metadata, limits)
}

func metadataOf(entries []entry, limits Limits) (Format, string, error) {
	for format, name := range [...]string{V2: metadataV2, V1: metadataV1} {
		if i := slices.IndexFunc(entries, func(e entry) bool { return e.name == name }); i >= 0 {
			if err := limits.reserve(int64(entries[i].file.UncompressedSize64)); err != nil {
				return 0, "", err
			}
			text, err := entries[i].text(make([]byte, copyBuffer))
			if err == nil {
				text, err = repair(text, limits)
			}
			return Format(format), strings.TrimPrefix(text, "\ufeff"), err
		}
	}
	return V1, "", nil
}

func checkNames(entries []entry, limits Limits) error {
	seen := make(map[string]bool, len(entries))
	for _, e := range entries {
		switch {
		case isLitter(e.name):
		case seen[e.name]:
			return fmt.Errorf("%w: %.400q", ErrDuplicate, e.name)
		case len(seen) == limits.Items:
			return fmt.Errorf("%w: it has more than %d configurations", ErrTooLarge, limits.Items)
		default:
			seen[e.name] = true
		}
	}
	return nil
}

func readV1(entries []entry, metadata string, limits Limits) (*Archive, error) {
	a := &Archive{Format: V1, Items: make([]Item, 0, len(entries))}
	var sources []entry
	for _, e := range entries {
		group, dataID, ok := e.names()
		switch {
		case isLitter(e.name):
		case !ok:
			a.Ignored = append(a.Ignored, Ignored{e.name, NotGroupAndDataID})
		default:
			a.Items, sources = append(a.Items, Item{Group: group, DataID: dataID}), append(sources, e)
		}
	}
	if err := fill(a.Items, sources, limits); err != nil {
		return nil, err
	}
	if err := describeV1(a.Items, metadata); err != nil {
		return nil, err
	}
	return a, nil
}

func readV2(entries []entry, metadata string, limits Limits) (*Archive, error) {
	listed, err := parseV2(metadata, limits)
	if err != nil {
		return nil, err
	}
	a, files := &Archive{Format: V2}, make(map[string]*entry, len(listed))
	for i := range listed {
		files[listed[i].Name()] = nil
	}
	if len(files) != len(listed) {
		return nil, fmt.Errorf("%w in %s", ErrDuplicate, metadataV2)
	}
	for i, e := range entries {
		group, dataID, ok := e.names()
		switch _, wanted := files[group+"/"+dataID]; {
		case ok && wanted:
			files[group+"/"+dataID] = &entries[i]
		case isLitter(e.name):
		case ok:
			a.Ignored = append(a.Ignored, Ignored{e.name, NotInMetadata})
		default:
			a.Ignored = append(a.Ignored, Ignored{e.name, NotGroupAndDataID})
		}
	}
	var sources []entry
	for _, item := range listed {
		e := files[item.Name()]
		if e == nil {
			a.Ignored = append(a.Ignored, Ignored{item.Name(), NoEntry})
			continue
		}
		a.Items, sources = append(a.Items, item), append(sources, *e)
	}
	if err := fill(a.Items, sources, limits); err != nil {
		return nil, err
	}
	return a, nil
}
