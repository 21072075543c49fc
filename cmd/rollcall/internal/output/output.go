// Package output prints the results of commands: tables for people, JSON and YAML for
// scripts. Names and metadata come from any client of the registry, so every format escapes
// the characters that a terminal would interpret.
package output

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/rollcall-io/rollcall/internal/text/printable"
)

// Format is the value of the -o flag. It implements pflag.Value.
type Format string

// The formats.
const (
	Table Format = "table"
	JSON  Format = "json"
	YAML  Format = "yaml"
	Names Format = "name" // only for lists
)

// Formats lists the formats that every command has.
func Formats() []string { return []string{string(Table), string(JSON), string(YAML)} }

// String returns the name of the format.
func (f *Format) String() string { return string(*f) }

// Type names the value in the help of the flag.
func (*Format) Type() string { return "format" }

// Set accepts Names or one of Formats.
func (f *Format) Set(name string) error {
	if Format(name) != Names && !slices.Contains(Formats(), name) {
		return errors.New("must be table, json, yaml or, for a list, name")
	}
	*f = Format(name)
	return nil
}

// Printer writes results in one format. It is not safe for concurrent use.
type Printer struct {
	W      io.Writer
	Format Format
	// Deferred, unless nil, takes the result in place of W, for a command that adds to it later.
	Deferred *any
}

// Print writes v as indented JSON or as YAML, both by its json tags. For a table or names
// it writes what render puts into the Text.
func (p Printer) Print(v any, render func(*Text)) error { return p.write(v, render, "  ", "") }

// Stream is Print for one of many results: JSON takes one line, YAML one document.
func (p Printer) Stream(v any, render func(*Text)) error { return p.write(v, render, "", "---\n") }

// Done is Print for a result that people read as one sentence.
func (p Printer) Done(v any, format string, args ...any) error {
	return p.Print(v, func(t *Text) { t.Line(format, args...) })
}

func (p Printer) write(v any, render func(*Text), indent, separator string) error {
	if p.Deferred != nil {
		*p.Deferred = v
		return nil
	}
	var text string
	var err error
	switch p.Format {
	case JSON:
		text, err = encodeJSON(v, indent)
	case YAML:
		text, err = encodeYAML(v)
		text = separator + text
	case Names:
		text = renderNames(render)
	default:
		text = Render(render)
	}
	if err != nil {
		return fmt.Errorf("encode as %s: %w", p.Format, err)
	}
	_, err = io.WriteString(p.W, text)
	return err
}

// encodeJSON also escapes what encoding/json lets through: DEL, the C1 controls and the
// marks that reverse the direction of text.
func encodeJSON(v any, indent string) (string, error) {
	var raw bytes.Buffer
	enc := json.NewEncoder(&raw)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", indent)
	if err := enc.Encode(v); err != nil {
		return "", err
	}
	return string(printable.JSON(raw.Bytes())), nil
}
