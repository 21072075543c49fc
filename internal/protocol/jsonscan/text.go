package jsonscan

import (
	"encoding/json/jsontext"
	"strings"
	"unicode/utf8"
)

// IsNull tells whether the value is JSON's null.
func (v Value) IsNull() bool { return v.kind == 'n' }

// Scalar is a string's content, or the source text of a number or boolean; ok is false
// for null, objects and arrays.
func (v Value) Scalar() (text string, ok bool) {
	switch v.kind {
	case '"':
		return unquote(v.Raw), true
	case '0', 't', 'f':
		return v.Raw, true
	}
	return "", false
}

// unquote decodes a string literal that stringLen accepted. A lone surrogate becomes the replacement character.
// Bytes that are not UTF-8 stay, so that the caller can read them in another charset, or refuse them.
func unquote(literal string) string {
	s := literal[1 : len(literal)-1]
	if !strings.Contains(s, `\`) {
		return s
	}
	if !utf8.ValidString(s) {
		return unquoteASCII(s)
	}
	var short [256]byte
	text, _ := jsontext.AppendUnquote(short[:0], literal) // an error only says that a surrogate was replaced
	return string(text)
}

// unquoteASCII decodes each run of ASCII in the content of a literal, and copies the other bytes, which jsontext would replace.
func unquoteASCII(s string) string {
	text := make([]byte, 0, len(s)+len(`""`))
	run := []byte{'"'}
	for _, c := range []byte(s) {
		if c < utf8.RuneSelf {
			run = append(run, c)
			continue
		}
		text, _ = jsontext.AppendUnquote(text, append(run, '"'))
		text = append(text, c)
		run = run[:1]
	}
	text, _ = jsontext.AppendUnquote(text, append(run, '"'))
	return string(text)
}
