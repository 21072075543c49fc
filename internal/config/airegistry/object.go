package airegistry

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
)

// maxMembers bounds the objects that are taken apart. Schemas and other values that stay text have no such limit.
const maxMembers = 128

// Object is a JSON object whose values stay text, so that schemas and unknown fields are kept as they came.
// Names match in any case: a gateway that decodes them so must not find a reference that was not checked.
type Object []member

type member struct{ name, raw string }

// parse leaves out nulls, and of a repeated name keeps the last value. It is nil for anything but an object.
func parse(text string) Object {
	o := Object{}
	rest, ok := jsonscan.ReadObject(text, func(name string, v jsonscan.Value) bool {
		if v.IsNull() {
			v.Raw = ""
		}
		o.set(name, v.Raw)
		return len(o) <= maxMembers
	})
	if !ok || jsonscan.SkipSpace(rest) != "" {
		return nil
	}
	return o
}

func (o Object) find(name string) int {
	return slices.IndexFunc(o, func(m member) bool { return strings.EqualFold(m.name, name) })
}

// raw is the JSON of a member, "" if there is none.
func (o Object) raw(name string) string {
	if i := o.find(name); i >= 0 {
		return o[i].raw
	}
	return ""
}

// text is a string's content or the spelling of a number or boolean, and otherwise "".
func (o Object) text(name string) string { return scalar(o.raw(name)) }

func scalar(raw string) string {
	v, _, _ := jsonscan.ReadValue(raw)
	text, _ := v.Scalar()
	return text
}

func (o Object) object(name string) Object { return parse(o.raw(name)) }

// objects are the elements of an array that are objects, at most limit. complete is false if it has any other.
func (o Object) objects(name string, limit int) (all []Object, complete bool) {
	raw := o.raw(name)
	_, complete = jsonscan.ReadArray(raw, func(v jsonscan.Value) bool {
		element := parse(v.Raw)
		if element == nil || len(all) == limit {
			return false
		}
		all = append(all, element)
		return true
	})
	return all, complete || raw == ""
}

// set stores JSON under a name, or for "" removes the member.
func (o *Object) set(name, raw string) {
	switch i := o.find(name); {
	case i >= 0 && raw == "":
		*o = slices.Delete(*o, i, i+1)
	case i >= 0:
		(*o)[i] = member{name, raw}
	case raw != "":
		*o = append(*o, member{name, raw})
	}
}

// setText is set for a string.
func (o *Object) setText(name, text string) {
	if text != "" {
		text = quote(text)
	}
	o.set(name, text)
}

// fill sets the members that are absent.
func (o *Object) fill(raw string, names ...string) {
	for _, name := range names {
		if o.find(name) < 0 {
			o.set(name, raw)
		}
	}
}

func (o *Object) remove(names ...string) {
	for _, name := range names {
		o.set(name, "")
	}
}

// Size is at least the length of the JSON.
func (o Object) Size() int {
	size := len("{}")
	for _, m := range o {
		size += jsonwrite.Size(m.name) + len(`"":,`) + len(m.raw)
	}
	return size
}

// Append appends the JSON.
func (o Object) Append(b []byte) []byte {
	b = append(b, '{')
	for i, m := range o {
		if i > 0 {
			b = append(b, ',')
		}
		b = append(append(jsonwrite.String(b, m.name), ':'), m.raw...)
	}
	return append(b, '}')
}

// String is the JSON, or "" for nil.
func (o Object) String() string {
	if o == nil {
		return ""
	}
	return string(o.Append(make([]byte, 0, o.Size())))
}

func quote(text string) string { return string(jsonwrite.String(nil, text)) }

func array(elements []Object) string {
	size := len("[]")
	for _, o := range elements {
		size += o.Size() + 1
	}
	b := append(make([]byte, 0, size), '[')
	for i, o := range elements {
		if i > 0 {
			b = append(b, ',')
		}
		b = o.Append(b)
	}
	return string(append(b, ']'))
}

func isEmpty(raw string) bool { return raw == "" || raw == "null" || raw == "[]" || raw == "{}" }

// alike reports whether two values differ at most as a client's JSON library makes them: in the order of members, in
// the spelling of strings and numbers, and in members that are empty.
func alike(a, b string) bool {
	switch {
	case a == b:
		return true
	case isEmpty(a) || isEmpty(b):
		return isEmpty(a) && isEmpty(b)
	case a[0] == '{' && b[0] == '{':
		x, y := parse(a), parse(b)
		if x == nil || y == nil {
			return same(a, b)
		}
		return !slices.ContainsFunc(x, func(m member) bool { return !alike(m.raw, y.raw(m.name)) }) &&
			!slices.ContainsFunc(y, func(m member) bool { return x.find(m.name) < 0 && !isEmpty(m.raw) })
	case a[0] == '[' && b[0] == '[':
		_, matched := jsonscan.ReadArray(a, func(x jsonscan.Value) bool {
			y, rest, ok := jsonscan.ReadValue(b[1:]) // after the bracket or comma
			b = jsonscan.SkipSpace(rest)
			return ok && alike(x.Raw, y.Raw)
		})
		return matched && b == "]"
	case a[0] == '"' && b[0] == '"':
		return scalar(a) == scalar(b)
	}
	x, badX := strconv.ParseFloat(a, 64)
	y, badY := strconv.ParseFloat(b, 64)
	return badX == nil && badY == nil && x == y
}
