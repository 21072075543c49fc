package message

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"math"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// The types below read what a client may write for a value in more than one way. Null
// leaves them unset.

// Flag is a boolean, given as true or false or as text. Set tells whether it was given.
type Flag struct {
	Value, Set bool
}

// UnmarshalJSON reads a boolean.
func (f *Flag) UnmarshalJSON(b []byte) error {
	text, given, err := scalar(b)
	if err != nil || !given {
		return err
	}
	v, err := strconv.ParseBool(strings.ToLower(text))
	if err != nil {
		return fmt.Errorf("%.40q is neither true nor false", text)
	}
	*f = Flag{v, true}
	return nil
}

// Or is the value, or otherwise when none was given.
func (f Flag) Or(otherwise bool) bool {
	if f.Set {
		return f.Value
	}
	return otherwise
}

// Number is a number, given as such or as text. Set tells whether it was given.
type Number struct {
	Value float64
	Set   bool
}

// UnmarshalJSON reads a number.
func (n *Number) UnmarshalJSON(b []byte) error {
	text, given, err := scalar(b)
	if err != nil || !given || text == "" {
		return err
	}
	v, err := strconv.ParseFloat(text, 64)
	if err != nil || math.IsNaN(v) {
		return fmt.Errorf("%.40q is no number", text)
	}
	*n = Number{v, true}
	return nil
}

// Or is the value, or otherwise when none was given.
func (n Number) Or(otherwise float64) float64 {
	if n.Set {
		return n.Value
	}
	return otherwise
}

// Array is a JSON array of at most registry.MaxPublish elements.
type Array[T any] []T

// skipped is a JSON value that takes no memory.
type skipped struct{}

// UnmarshalJSON accepts anything.
func (*skipped) UnmarshalJSON([]byte) error { return nil }

// UnmarshalJSON counts before it decodes: three bytes, `{},`, would become a whole element.
func (a *Array[T]) UnmarshalJSON(b []byte) error {
	var count []skipped
	if json.Unmarshal(b, &count) != nil {
		return fmt.Errorf("%.40q stands where a list belongs", b)
	}
	if len(count) > registry.MaxPublish {
		return fmt.Errorf("a list has %d elements, the limit is %d", len(count), registry.MaxPublish)
	}
	return json.Unmarshal(b, (*[]T)(a))
}

// maxText bounds any text of a request, in bytes. It lies above every field's own limit, whose
// error names the field.
const maxText = 64 << 10

// Text is text, or a number or boolean taken as it is written.
type Text string

// UnmarshalJSON reads a text.
func (t *Text) UnmarshalJSON(b []byte) error {
	text, _, err := scalar(b)
	if len(text) > maxText {
		return fmt.Errorf("%.40q has %d bytes, the limit is %d", text, len(text), maxText)
	}
	if err == nil {
		*t = Text(text)
	}
	return err
}

// scalar is the text of a JSON value that is neither an object nor an array.
func scalar(b []byte) (text string, given bool, err error) {
	b = bytes.TrimSpace(b)
	switch {
	case len(b) == 0 || bytes.Equal(b, []byte("null")):
		return "", false, nil
	case b[0] == '"' && len(b) > 1 && bytes.IndexByte(b, '\\') < 0 && utf8.Valid(b):
		return string(b[1 : len(b)-1]), true, nil
	case b[0] == '"':
		// The decoder has checked the syntax, so an error only says that invalid UTF-8 was replaced, as json.Unmarshal does.
		unquoted, _ := jsontext.AppendUnquote(nil, b)
		return string(unquoted), true, nil
	case b[0] == '{' || b[0] == '[':
		return "", false, fmt.Errorf("%.40q stands where a single value belongs", b)
	}
	return string(b), true, nil
}
