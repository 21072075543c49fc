package airegistry

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

const (
	// maxDepth leaves room for the levels that a request or response puts around a specification.
	maxDepth   = 60
	maxName    = 128
	maxVersion = 64
)

// Mode says what a write does about a name or version that exists.
type Mode uint8

// The modes. In each, repeating a write succeeds and changes nothing, so that replicas can start together.
// The exception is an Update with a card that contradicts what it has stored: see olderFields and settleParameters.
const (
	// Release adds a version, and the name if that is new.
	Release Mode = iota
	// Create adds a name.
	Create
	// Update adds or overwrites a version of a name that exists.
	Update
)

// shape lists the members that clients decode into a fixed type, by that type. One wrong value would break
// the lists of everybody.
type shape struct{ strings, objects, arrays, booleans string }

func (s shape) check(field string, o Object) error {
	for _, t := range []struct{ names, first, noun string }{
		{s.strings, `"`, "a string"}, {s.objects, "{", "an object"}, {s.arrays, "[", "an array"}, {s.booleans, "tf", "true or false"},
	} {
		for name := range strings.FieldsSeq(t.names) {
			if raw := o.raw(name); raw != "" && !strings.Contains(t.first, raw[:1]) {
				return invalid("%s.%s must be %s", field, name, t.noun)
			}
		}
	}
	return nil
}

// read checks a specification that a client has sent. It is nil for a blank text and for null.
func (s shape) read(field, text string) (Object, error) {
	switch text = strings.TrimSpace(strings.TrimPrefix(text, "\ufeff")); {
	case text == "" || text == "null":
		return nil, nil
	case len(text) > config.MaxContent:
		return nil, invalid("%s has %d bytes, more than the limit of %d", field, len(text), config.MaxContent)
	case !utf8.ValidString(text):
		return nil, invalid("%s must be UTF-8", field)
	case jsonscan.Measure(text).Depth > maxDepth:
		return nil, invalid("%s is nested deeper than the limit of %d", field, maxDepth)
	}
	var compact bytes.Buffer
	if err := json.Compact(&compact, []byte(text)); err != nil {
		return nil, invalid("%s is %v", field, configsyntax.InvalidJSON(text))
	}
	return s.of(field, compact.String())
}

// of is read for a part of a specification.
func (s shape) of(field, raw string) (Object, error) {
	o := parse(raw)
	if o == nil && raw != "" {
		return nil, invalid("%s must be an object with at most %d fields", field, maxMembers)
	}
	return o, s.check(field, o)
}

// each checks the elements of an array one by one, without keeping them.
func (s shape) each(field, raw string) (err error) {
	jsonscan.ReadArray(raw, func(v jsonscan.Value) bool {
		_, err = s.of(field+"[]", v.Raw)
		return err == nil
	})
	return err
}

// checkVersion allows what a dataId does, except the colon: NAME::VERSION must belong to one name only.
func checkVersion(version string) error {
	key := config.Key{Namespace: "x", Group: "x", DataID: version}
	if len(version) > maxVersion || strings.Contains(version, ":") || key.Validate() != nil {
		return invalid("the version %.80q must have 1 to %d letters, digits and . _ -", version, maxVersion)
	}
	return nil
}

// same reports whether two compact texts differ at most in the order of members, which Java's maps do not keep.
func same(a, b string) bool {
	if a == b || len(a) != len(b) {
		return a == b
	}
	decode := func(text string) (v any, err error) {
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		err = d.Decode(&v)
		return v, err
	}
	x, errA := decode(a)
	y, errB := decode(b)
	return errA == nil && errB == nil && reflect.DeepEqual(x, y)
}
