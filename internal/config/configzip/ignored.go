package configzip

import (
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Ignored is a name that gives no item.
type Ignored struct {
	Name   string
	Reason Reason
	// Line is where a text stops being UTF-8, or where an item of the metadata begins.
	Line int
	// Violation goes with Invalid.
	Violation *config.Violation
}

// Reason says why a name was ignored.
type Reason uint8

// The reasons. Those after NoEntry need Limits.SkipBad.
const (
	NotGroupAndDataID Reason = iota
	NotInMetadata
	NoEntry
	Twice
	TooLarge
	NotUTF8
	UTF16
	MetadataNotUTF8
	Invalid
	Unnamed
)

// Explain gives the reason and what to do about it. It quotes no content.
func (i Ignored) Explain() string {
	const convert = "convert it, for example with iconv -f GBK -t UTF-8"
	switch i.Reason {
	case NotGroupAndDataID:
		return "its path is not GROUP/DATAID: move it into a folder that is named after its group"
	case NotInMetadata:
		return metadataV2 + " does not list it: add it there, or pack the zip without " + metadataV2
	case NoEntry:
		return metadataV2 + " lists it, but the zip has no such file"
	case Unnamed:
		return "the item needs dataId and group"
	case Twice:
		return "the name occurs more than once: keep one"
	case TooLarge:
		return fmt.Sprintf("it is larger than the limit of %d MiB", config.MaxContent>>20)
	case NotUTF8:
		return fmt.Sprintf("the text is not UTF-8 at line %d: %s", i.Line, convert)
	case UTF16:
		return "the text is UTF-16, not UTF-8: convert it with iconv -f UTF-16 -t UTF-8"
	case MetadataNotUTF8:
		return fmt.Sprintf("its metadata is not UTF-8 at line %d: %s", i.Line, convert)
	}
	switch v := i.Violation; {
	case v.Field == "content" && v.Problem == config.Missing:
		return "it is empty, and a configuration needs some content"
	case v.Problem == config.Malformed && (v.Field == "dataId" || v.Field == "group" || v.Field == "namespace"):
		return fmt.Sprintf("its %s must be %s, all ASCII: rename it, and in the applications too", v.Field, v.Form)
	case v.Problem == config.TooLong:
		return fmt.Sprintf("its %s is longer than the limit of %d characters: shorten it", v.Field, v.Limit)
	case v.Problem == config.TooMany:
		return fmt.Sprintf("it has more than the limit of %d tags: remove some", v.Limit)
	case v.Problem == config.Malformed:
		return fmt.Sprintf("its %s must be %s", v.Field, v.Form)
	}
	return fmt.Sprintf("its %s is blank", i.Violation.Field)
}

// Check reports whether a node would refuse a publish for its names, attributes or bytes, and why.
func Check(name string, op *config.Op) (why Ignored, bad bool) {
	why.Name = name
	var invalid bool
	why.Violation, invalid = errors.AsType[*config.Violation](op.Validate())
	switch {
	case !invalid:
		return Ignored{}, false
	case why.Violation.Field != "content" || why.Violation.Problem == config.Missing:
		why.Reason = Invalid
		return why, true
	case len(op.Content) > config.MaxContent:
		return Ignored{Name: name, Reason: TooLarge}, true
	case isUTF16(op.Content):
		return Ignored{Name: name, Reason: UTF16}, true
	}
	why = Ignored{Name: name, Reason: NotUTF8}
	for line := range strings.Lines(op.Content) {
		if why.Line++; !utf8.ValidString(line) {
			break
		}
	}
	return why, true
}

func isUTF16(text string) bool {
	return strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff")
}
