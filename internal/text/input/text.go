// Package input reads what people type and what their editors save: text files, lists,
// booleans, numbers, durations, paths and PEM files. An ordinary spelling gives the result of
// the clean one; an ambiguous one gives an error that names the expected form.
package input

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
)

// Mark is the byte order mark.
const Mark = "\ufeff"

// Text returns raw as UTF-8 with LF line ends and without byte order marks at the start of
// lines, where joining files leaves them. It reads UTF-8 and UTF-16 and refuses other encodings.
// The result may share memory with raw.
func Text(raw []byte) ([]byte, error) {
	if bytes.HasPrefix(raw, []byte("\xff\xfe\x00\x00")) || bytes.HasPrefix(raw, []byte("\x00\x00\xfe\xff")) {
		return nil, errors.New("is UTF-32: save it as UTF-8")
	}
	text := raw
	if order := utf16Order(raw); order != nil {
		var err error
		if text, err = fromUTF16(raw, order); err != nil {
			return nil, err
		}
	}
	for _, r := range [][2]string{{"\r\r\n", "\n"}, {"\r\n", "\n"}, {"\r", "\n"}, {"\n" + Mark, "\n"}} {
		if bytes.Contains(text, []byte(r[0])) {
			text = bytes.ReplaceAll(text, []byte(r[0]), []byte(r[1]))
		}
	}
	text = bytes.TrimLeft(text, Mark)
	number := 0
	for line := range bytes.Lines(text) {
		if number++; !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			return nil, fmt.Errorf("line %d: is not UTF-8 text: save it as UTF-8", number)
		}
	}
	return text, nil
}

// utf16Order recognizes UTF-16 by its mark or by a first character from ASCII. It is nil for other text.
func utf16Order(raw []byte) binary.ByteOrder {
	switch {
	case len(raw) < 2:
		return nil
	case raw[0] == 0xff && raw[1] == 0xfe, raw[0] != 0 && raw[0] < utf8.RuneSelf && raw[1] == 0:
		return binary.LittleEndian
	case raw[0] == 0xfe && raw[1] == 0xff, raw[0] == 0 && raw[1] != 0 && raw[1] < utf8.RuneSelf:
		return binary.BigEndian
	}
	return nil
}

// fromUTF16 refuses damaged text, which the decoders of x/text would replace with U+FFFD.
func fromUTF16(raw []byte, order binary.ByteOrder) ([]byte, error) {
	damaged := errors.New("is damaged UTF-16: save it as UTF-8")
	if len(raw)%2 != 0 {
		return nil, damaged
	}
	text := make([]byte, 0, len(raw)/2)
	for ; len(raw) > 0; raw = raw[2:] {
		r := rune(order.Uint16(raw))
		if utf16.IsSurrogate(r) {
			if raw = raw[2:]; len(raw) == 0 {
				return nil, damaged
			}
			if r = utf16.DecodeRune(r, rune(order.Uint16(raw))); r == unicode.ReplacementChar {
				return nil, damaged
			}
		}
		text = utf8.AppendRune(text, r)
	}
	return text, nil
}

// ErrTooLarge says that input is beyond the limit of ReadAll or ReadFile.
var ErrTooLarge = errors.New("is too large")

// ReadAll reads r to its end, which must come within limit bytes.
func ReadAll(r io.Reader, limit int) ([]byte, error) {
	raw, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if len(raw) > limit {
		return nil, fmt.Errorf("%w: the limit is %s", ErrTooLarge, humanize.IBytes(uint64(limit)))
	}
	return raw, err
}

// ReadFile is ReadAll of a file. Its errors name the file.
func ReadFile(path string, limit int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	raw, err := ReadAll(f, limit)
	if errors.Is(err, ErrTooLarge) {
		err = fmt.Errorf("%s %w", path, err)
	}
	return raw, err
}

// Trim removes the white space, byte order marks and zero-width spaces around text.
func Trim(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
}

// Word is Trim that also removes a pair of quotes, which an environment file of Docker or the
// Windows command prompt passes on.
func Word(text string) string {
	text = Trim(text)
	if n := len(text); n >= 2 && (text[0] == '"' || text[0] == '\'') && strings.IndexByte(text[1:], text[0]) == n-2 {
		return Trim(text[1 : n-1])
	}
	return text
}

// Line removes only what a file adds to its one line: the mark and the line end. It is for
// passwords and names, in which spaces count.
func Line(text string) string { return strings.TrimRight(strings.TrimPrefix(text, Mark), "\r\n") }
