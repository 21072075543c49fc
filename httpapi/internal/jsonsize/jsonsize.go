// Package jsonsize estimates the JSON form of a value without building it, so that its memory can be
// reserved first. It is pure.
package jsonsize

import (
	"reflect"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
)

const (
	// scalar is about the size of a number or a boolean.
	scalar = 8
	// opaque is that of a struct that encodes itself, such as a time.
	opaque = 40
	// perEntry is what encoding/json takes beside the text to sort one entry of a map.
	perEntry = 24
)

// Of is about the size of v as encoding/json writes it, with HTML's characters escaped.
func Of(v any) int { return sizer{escapes: true}.size(reflect.ValueOf(v)) }

// Least is Of without escapes. It reads no text, so its time does not depend on their lengths.
func Least(v any) int { return sizer{}.size(reflect.ValueOf(v)) }

type sizer struct{ escapes bool }

func (z sizer) size(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.String:
		return z.text(v.String())
	case reflect.Pointer, reflect.Interface:
		return z.size(v.Elem())
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return 2 * v.Len()
		}
		for i := range v.Len() {
			n += z.size(v.Index(i)) + len(",")
		}
		return n
	case reflect.Map:
		return z.entries(v)
	case reflect.Struct:
		l := layoutOf(v.Type())
		for _, i := range l.fields {
			n += z.size(v.Field(i))
		}
		return n + l.names
	}
	return scalar
}

func (z sizer) text(s string) int {
	if !z.escapes {
		return len(s) + len(`""`)
	}
	n := jsonwrite.Size(s)
	for _, escaped := range [...]string{"<", ">", "&", "\u2028", "\u2029"} {
		n += len(`u0000`) * strings.Count(s, escaped)
	}
	return n
}

func (z sizer) entries(v reflect.Value) (n int) {
	if v.Len() == 0 {
		return scalar
	}
	if v.CanInterface() {
		if texts, ok := v.Interface().(map[string]string); ok { // reflection would allocate for each
			for key, value := range texts {
				n += perEntry + z.text(key) + z.text(value)
			}
			return n
		}
	}
	for it := v.MapRange(); it.Next(); {
		n += perEntry + z.size(it.Key()) + z.size(it.Value())
	}
	return n
}

// layout is which fields of a struct are written, and the size of their names.
type layout struct {
	fields []int
	names  int
}

var layouts sync.Map // reflect.Type to *layout

func layoutOf(t reflect.Type) *layout {
	if l, found := layouts.Load(t); found {
		return l.(*layout)
	}
	l := &layout{}
	for i := range t.NumField() {
		if f := t.Field(i); (f.IsExported() || f.Anonymous) && f.Tag.Get("json") != "-" {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			l.fields, l.names = append(l.fields, i), l.names+max(len(name), len(f.Name))+len(`"":,`)
		}
	}
	if l.fields == nil {
		l.names = opaque
	}
	layouts.Store(t, l)
	return l
}
