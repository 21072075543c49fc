// Package jsonscan reads JSON texts member by member and without copying. The code is in
// internal/jsonscan; this package keeps its exported names.
package jsonscan

import "github.com/rollcall-io/rollcall/internal/jsonscan"

// Value is one value inside a JSON text, not decoded yet.
type Value = jsonscan.Value

// ReadObject calls field for each member of the object at the front of text, and returns what follows.
func ReadObject(text string, field func(key string, v Value) bool) (rest string, ok bool) {
	return jsonscan.ReadObject(text, field)
}

// ReadArray is ReadObject for an array.
func ReadArray(text string, item func(v Value) bool) (rest string, ok bool) {
	return jsonscan.ReadArray(text, item)
}

// ReadValue reads one value at the front of text.
func ReadValue(text string) (v Value, rest string, ok bool) { return jsonscan.ReadValue(text) }

// SkipSpace is s without its leading white space.
func SkipSpace(s string) string { return jsonscan.SkipSpace(s) }

// Digits counts the decimal digits of s from i on.
func Digits(s string, i int) int { return jsonscan.Digits(s, i) }
