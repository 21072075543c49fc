package configzip

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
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
	// SkipBad moves to Archive.Ignored whatever a node would refuse or could not store exactly, so that every
	// item is valid. Without it Read is as Nacos: it repairs texts that are not UTF-8, and leaves the checks
	// to its caller.
	SkipBad bool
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
	// Notes say by the name of an item which of its tags were left out.
	Notes map[string]string
}

// candidate is an item before its content is unpacked.
type candidate struct {
	Listed
	// entry is nil if the zip has no such file.
	entry *entry
	twice bool
}

// Read unpacks a zip of either format, also one that was unpacked and packed again on Windows or macOS.
// An item's type follows its file extension unless the metadata gives one.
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
	var listed []Listed
	if format == V1 {
		listed, err = parseV1(entries, metadata, limits)
	} else {
		listed, err = ParseMetadata(metadata, limits)
	}
	if err != nil {
		return nil, err
	}
	a := &Archive{Format: format}
	candidates, err := a.match(listed, entries, limits)
	if err == nil {
		candidates, err = a.admit(candidates, limits)
	}
	if err == nil {
		err = a.fill(candidates, limits)
	}
	if err != nil {
		return nil, err
	}
	return a, nil
}

func metadataOf(entries []entry, limits Limits) (Format, string, error) {
	for format, name := range [...]string{V2: metadataV2, V1: metadataV1} {
		if i := slices.IndexFunc(entries, func(e entry) bool { return e.name == name }); i >= 0 {
			if err := limits.reserve(int64(entries[i].file.UncompressedSize64)); err != nil {
				return 0, "", err
			}
			text, err := entries[i].text(make([]byte, copyBuffer))
			return Format(format), text, err
		}
	}
	return V1, "", nil
}

func checkNames(entries []entry, limits Limits) error {
	seen, count := make(map[string]bool, len(entries)), 0
	for _, e := range entries {
		switch {
		case isLitter(e.name):
		case seen[e.name] && !limits.SkipBad:
			return fmt.Errorf("%w: %.400q", ErrDuplicate, e.name)
		case count == limits.Items:
			return fmt.Errorf("%w: it has more than %d configurations", ErrTooLarge, limits.Items)
		default:
			seen[e.name], count = true, count+1
		}
	}
	return nil
}

// match finds the entry of each listed item, and ignores the other entries.
func (a *Archive) match(listed []Listed, entries []entry, limits Limits) ([]candidate, error) {
	candidates, byName := make([]candidate, 0, len(listed)), make(map[string]*candidate, len(listed))
	for _, l := range listed {
		switch first := byName[l.Name()]; {
		case l.unnamedAt > 0:
			why, _ := l.Check()
			a.Ignored = append(a.Ignored, why)
		case first == nil:
			candidates = append(candidates, candidate{Listed: l})
			byName[l.Name()] = &candidates[len(candidates)-1]
		case limits.SkipBad:
			first.twice = true
		default:
			return nil, fmt.Errorf("%w: %.400q", ErrDuplicate, l.Name())
		}
	}
	for i, e := range entries {
		group, dataID, ok := e.names()
		switch c := byName[group+"/"+dataID]; {
		case ok && c != nil:
			c.entry, c.twice = &entries[i], c.twice || c.entry != nil
		case isLitter(e.name):
		case ok:
			a.Ignored = append(a.Ignored, Ignored{Name: e.name, Reason: NotInMetadata})
		default:
			a.Ignored = append(a.Ignored, Ignored{Name: e.name, Reason: NotGroupAndDataID})
		}
	}
	return candidates, nil
}

// admit leaves the candidates that are worth unpacking.
func (a *Archive) admit(candidates []candidate, limits Limits) ([]candidate, error) {
	admitted := candidates[:0]
	for i := range candidates {
		c := &candidates[i]
		if why, bad := c.check(limits); bad {
			a.Ignored = append(a.Ignored, why)
			continue
		}
		if c.entry.tooLarge() {
			return nil, fmt.Errorf("%w: entry %.400q has more than %d bytes", ErrTooLarge, c.entry.name, config.MaxContent)
		}
		if limits.Admit != nil {
			if err := limits.Admit(&c.Item); err != nil {
				return nil, err
			}
		}
		admitted = append(admitted, *c)
	}
	return admitted, nil
}

func (c *candidate) check(limits Limits) (why Ignored, bad bool) {
	if limits.SkipBad {
		if why, bad = c.Check(); bad {
			return why, true
		}
	}
	switch {
	case c.entry == nil:
		return Ignored{Name: c.Name(), Reason: NoEntry}, true
	case limits.SkipBad && c.twice:
		return Ignored{Name: c.Name(), Reason: Twice}, true
	case limits.SkipBad && c.entry.tooLarge():
		return Ignored{Name: c.Name(), Reason: TooLarge}, true
	}
	return why, false
}

// fill unpacks the candidates, none before the memory of all is reserved.
func (a *Archive) fill(candidates []candidate, limits Limits) error {
	var size int64
	for _, c := range candidates {
		size += int64(c.entry.file.UncompressedSize64) + int64(len(c.Tags)+len(c.Note))
	}
	if err := limits.reserve(size); err != nil {
		return err
	}
	a.Items = slices.Grow(a.Items, len(candidates))
	buffer := make([]byte, copyBuffer)
	for _, c := range candidates {
		var err error
		if c.Content, err = c.entry.text(buffer); err != nil {
			return err
		}
		if limits.SkipBad {
			if why, bad := c.Item.check(); bad {
				a.Ignored = append(a.Ignored, why)
				continue
			}
		}
		if c.Content, err = repair(c.Content, limits); err != nil {
			return err
		}
		if a.Items = append(a.Items, c.Item); c.Note != "" {
			if a.Notes == nil {
				a.Notes = map[string]string{}
			}
			a.Notes[c.Name()] = c.Note
		}
	}
	return nil
}

// repair is config.RepairUTF8 within the limits.
func repair(text string, limits Limits) (string, error) {
	if utf8.ValidString(text) {
		return text, nil
	}
	if err := limits.reserve(int64(len(string(utf8.RuneError)) * len(text))); err != nil {
		return "", err
	}
	return config.RepairUTF8(text), nil
}

// wasRepaired reports whether repair may have changed any of some texts.
func wasRepaired(texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.ContainsRune(text, utf8.RuneError) })
}
