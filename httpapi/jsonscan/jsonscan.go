// Package jsonscan reads JSON texts member by member and without copying. The code is in
// internal/protocol/jsonscan; this package keeps its exported names.
package jsonscan

import "github.com/rollcall-io/rollcall/internal/protocol/jsonscan"

// Value is one value inside a JSON text, not decoded yet.
type Value jsonscan.Value

// IsNull reports whether the value is JSON's null.
func (v Value) IsNull() bool { return jsonscan.Value(v).IsNull() }

// Scalar is a string's content, or the source text of a number or boolean.
func (v Value) Scalar() (text string, ok bool) { return jsonscan.Value(v).Scalar() }

// ReadObject calls field for each member of the object at the front of text, and returns what follows.
func ReadObject(text string, field func(key string, v Value) bool) (rest string, ok bool) {
	return jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool { return field(key, Value(v)) })
}

// ReadArray is ReadObject for an array.
func ReadArray(text string, item func(v Value) bool) (rest string, ok bool) {
	return jsonscan.ReadArray(text, func(v jsonscan.Value) bool { return item(Value(v)) })
}

// ReadValue reads one value at the front of text.
func ReadValue(text string) (v Value, rest string, ok bool) {
	read, rest, ok := jsonscan.ReadValue(text)
	return Value(read), rest, ok
}

// SkipSpace is s without its leading white space.
func SkipSpace(s string) string { return jsonscan.SkipSpace(s) }

// Digits counts the decimal digits of s from i on.
func Digits(s string, i int) int { return jsonscan.Digits(s, i) }
