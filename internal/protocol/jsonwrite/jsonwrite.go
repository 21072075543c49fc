// Package jsonwrite appends JSON to the buffers of the hot responses, over HTTP and gRPC. Unlike
// encoding/json it does not allocate, and leaves HTML's characters as they are, as Nacos does.
package jsonwrite

import (
	"encoding/json/jsontext"
	"unicode/utf8"
)

// String appends s as a JSON string. Bytes that are not UTF-8 become the
// replacement character.
func String(b []byte, s string) []byte {
	b, _ = jsontext.AppendQuote(b, s) // an error only says that bytes were replaced
	return b
}

// Size is at least the number of bytes that String appends.
func Size(s string) int {
	size := len(s) + 2
	for i := range len(s) {
		switch c := s[i]; {
		case c == '"', c == '\\', c == '\n', c == '\r', c == '\t':
			size++
		case c < ' ':
			size += len(`u0000`)
		}
	}
	if !utf8.ValidString(s) {
		size += 2 * len(s)
	}
	return size
}
