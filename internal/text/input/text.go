// Package input reads what people type and what their editors save: text files, lists,
// booleans, numbers, durations, paths and PEM files. An ordinary spelling gives the result of
// the clean one; an ambiguous one gives an error that names the expected form.
package input

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Mark is the byte order mark.
const Mark = "\ufeff"

// ErrDamaged says that text with the byte order mark of UTF-16 cannot be decoded.
var ErrDamaged = errors.New("is damaged UTF-16, or holds the replacement character U+FFFD: save it as UTF-8")

// Decoder converts UTF-16 that has a byte order mark to UTF-8, and passes other bytes on. It drops the mark.
func Decoder() transform.Transformer { return lossless{encoding.BOMOverride(transform.Nop)} }

// lossless fails with ErrDamaged where x/text has put U+FFFD, which would change a password or a configuration unnoticed.
type lossless struct{ transform.Transformer }

func (l lossless) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = l.Transformer.Transform(dst, src, atEOF)
	converted := !bytes.HasSuffix(src[:read], dst[:written])
	if converted && bytes.Contains(dst[:written], []byte("\ufffd")) {
		return 0, 0, ErrDamaged
	}
	return written, read, err
}

// Text returns raw as UTF-8 with LF line ends and without byte order marks at the start of
// lines, where joining files leaves them. It reads UTF-8, and UTF-16 with a mark.
func Text(raw []byte) ([]byte, error) {
	text, err := normalize(raw)
	if err != nil {
		return nil, err
	}
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if bytes.IndexByte(line, 0) >= 0 {
			return nil, fmt.Errorf("line %d: has NUL bytes, like UTF-32 or UTF-16 without a byte order mark: save it as UTF-8", number)
		}
		if !utf8.Valid(line) {
			return nil, fmt.Errorf("line %d: is not UTF-8 text: save it as UTF-8", number)
		}
	}
	return text, nil
}

// normalize converts UTF-16, line ends and marks, and leaves other bytes unchecked.
func normalize(raw []byte) ([]byte, error) {
	text, _, err := transform.Bytes(Decoder(), raw)
	if err != nil {
		return nil, err
	}
	for _, r := range [][2]string{{"\r\r\n", "\n"}, {"\r\n", "\n"}, {"\r", "\n"}, {"\n" + Mark, "\n"}} {
		if bytes.Contains(text, []byte(r[0])) {
			text = bytes.ReplaceAll(text, []byte(r[0]), []byte(r[1]))
		}
	}
	return bytes.TrimLeft(text, Mark), nil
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

// ReadFile reads a file of at most limit bytes. Its errors name the file.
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

// Word trims text and removes a pair of quotes, which an environment file of Docker or the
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
