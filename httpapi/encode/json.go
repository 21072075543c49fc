// Package encode writes the JSON of answers: texts and numbers as Java prints them, the
// lists of instances with the cache of their rendered bytes, the events of watches, and
// the objects that several routes show. It reads registry values alone: what a request
// looks like it does not know. It starts no goroutines.
package encode

import (
	"strconv"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonwrite"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// AppendString appends s as a JSON string. Bytes that are not UTF-8 become the
// replacement character.
func AppendString(b []byte, s string) []byte { return jsonwrite.String(b, s) }

// AppendMetadata appends m as a JSON object, {} when it is empty.
func AppendMetadata(b []byte, m registry.Metadata) []byte {
	b = append(b, '{')
	for i := range m {
		if i > 0 {
			b = append(b, ',')
		}
		b = AppendString(b, m[i].Key)
		b = append(b, ':')
		b = AppendString(b, m[i].Value)
	}
	return append(b, '}')
}

// AppendDouble appends a number as Java prints a double: always with a fraction.
func AppendDouble(b []byte, f float64) []byte { return appendReal(b, f, 64) }

// AppendFloat is appendDouble for what Nacos keeps in 32 bits.
func AppendFloat(b []byte, f float64) []byte { return appendReal(b, f, 32) }

func appendReal(b []byte, f float64, bits int) []byte {
	at := len(b)
	b = strconv.AppendFloat(b, f, 'f', -1, bits)
	for _, c := range b[at:] {
		if c == '.' {
			return b
		}
	}
	return append(b, '.', '0')
}

// AppendBool appends true or false.
func AppendBool(b []byte, v bool) []byte { return strconv.AppendBool(b, v) }

// AppendInt appends a whole number.
func AppendInt(b []byte, n int64) []byte { return strconv.AppendInt(b, n, 10) }
