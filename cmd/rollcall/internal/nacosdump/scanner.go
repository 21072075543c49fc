package nacosdump

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"unicode"
	"unicode/utf8"
)

// maxToken is where a token is cut: beyond the largest content in hexadecimal digits.
const maxToken = 2*config.MaxContent + len("0x") + 2

type tokenKind uint8

const (
	// endOfFile also follows an error.
	endOfFile tokenKind = iota
	endOfStatement
	// word is a keyword, a plain name or a number.
	word
	// quotedName is in backticks.
	quotedName
	// singleQuoted and doubleQuoted are strings.
	singleQuoted
	doubleQuoted
	sign
)

// scanner splits SQL into tokens as MySQL does. It holds one token.
type scanner struct {
	in *bufio.Reader

	kind tokenKind
	// token is without quotes and escapes, and valid until the next one is read.
	token []byte
	// rawCRLF says that a string has a Windows line end that is not escaped.
	rawCRLF bool
	// at is the line on which the token begins, line the one that is being read.
	at, line int

	delimiter string
	// plainBackslash is the SQL mode NO_BACKSLASH_ESCAPES.
	plainBackslash bool
	// versioned is set within /*! */, whose text MySQL reads as SQL. sawVersioned stays set.
	versioned, sawVersioned bool
	// unfinished is set between the first and the last comment of mysqldump.
	unfinished bool

	// readErr is that of the reader, cutErr says that the file ends within a string or a comment.
	readErr, cutErr error
}

func newScanner(from io.Reader) *scanner {
	return &scanner{in: bufio.NewReaderSize(from, 64<<10), line: 1, delimiter: ";"}
}

// peek returns the next n bytes, or fewer at the end.
func (s *scanner) peek(n int) []byte {
	next, err := s.in.Peek(n)
	if err != nil && err != io.EOF && s.readErr == nil {
		s.readErr = err
	}
	return next
}

func (s *scanner) byte() (c byte, ok bool) {
	c, err := s.in.ReadByte()
	if err != nil && err != io.EOF && s.readErr == nil {
		s.readErr = err
	}
	if c == '\n' {
		s.line++
	}
	return c, err == nil
}

func (s *scanner) before(text string) bool { return string(s.peek(len(text))) == text }

// skip passes over a text without line ends if that comes next.
func (s *scanner) skip(text string) bool {
	found := s.before(text)
	if found {
		_, _ = s.in.Discard(len(text)) // it is buffered
	}
	return found
}

func (s *scanner) keep(c byte) {
	if len(s.token) < maxToken {
		s.token = append(s.token, c)
	}
}

// next reads a token.
func (s *scanner) next() {
	for s.skipBlank() {
	}
	s.token, s.at, s.rawCRLF = s.token[:0], s.line, false
	if s.skip(s.delimiter) {
		s.kind = endOfStatement
		return
	}
	c, ok := s.byte()
	switch {
	case !ok || s.readErr != nil:
		s.kind = endOfFile
	case c == '\'':
		s.quoted(c, singleQuoted)
	case c == '"':
		s.quoted(c, doubleQuoted)
	case c == '`':
		s.quoted(c, quotedName)
	case inWord(c):
		s.kind = word
		for s.keep(c); len(s.peek(1)) == 1 && inWord(s.peek(1)[0]) && !s.before(s.delimiter) && s.wideSpace() == ""; s.keep(c) {
			c, _ = s.byte()
		}
	default:
		s.kind = sign
		s.keep(c)
	}
}

func inWord(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c == '_' || c == '$' || c >= 0x80
}

// wideSpace returns the space beyond ASCII that comes next, if any. Text from a web page has such spaces, and as
// part of a word one would hide its whole statement.
func (s *scanner) wideSpace() string {
	if r, size := utf8.DecodeRune(s.peek(utf8.UTFMax)); size > 1 && unicode.IsSpace(r) {
		return string(r)
	}
	return ""
}

// skipBlank passes over one space or comment, and reports whether there was one.
func (s *scanner) skipBlank() bool {
	next := s.peek(1)
	switch {
	case len(next) == 0 || s.readErr != nil:
		return false
	case next[0] <= ' ':
		s.byte()
	case s.before(s.delimiter):
		return false
	case s.skip("\ufeff"): // also where files were joined
	case s.wideSpace() != "":
		s.skip(s.wideSpace())
	case s.skip("--"), s.skip("#"):
		s.lineComment()
	case s.versioned && s.skip("*/"):
		s.versioned = false
	case s.skip("/*"):
		s.blockComment()
	default:
		return false
	}
	return true
}

// restOfLine is valid until the next token is read.
func (s *scanner) restOfLine() []byte {
	s.token = s.token[:0]
	for c, ok := s.byte(); ok && c != '\n' && c != '\r'; c, ok = s.byte() {
		s.keep(c)
	}
	return bytes.TrimSpace(s.token)
}

func (s *scanner) lineComment() {
	switch comment := s.restOfLine(); {
	case bytes.HasPrefix(comment, []byte("MySQL dump 1")), bytes.HasPrefix(comment, []byte("MariaDB dump 1")):
		s.unfinished = true
	case bytes.HasPrefix(comment, []byte("Dump completed")):
		s.unfinished = false
	}
}

func (s *scanner) blockComment() {
	// No server has the version 999999. MariaDB's dumps begin with a command for its client under it.
	if (s.skip("!") || s.skip("M!")) && !s.before("999999") {
		for len(s.peek(1)) == 1 && s.peek(1)[0] >= '0' && s.peek(1)[0] <= '9' {
			s.byte()
		}
		s.versioned, s.sawVersioned = true, true
		return
	}
	for start := s.line; !s.skip("*/"); {
		if _, ok := s.byte(); !ok {
			s.cutErr = fmt.Errorf("%w: it ends within the comment that begins at line %d", ErrTruncated, start)
			return
		}
	}
}

func (s *scanner) quoted(quote byte, kind tokenKind) {
	escapes := kind != quotedName && !s.plainBackslash
	for {
		c, ok := s.byte()
		switch {
		case !ok:
			s.kind, s.cutErr = endOfFile, fmt.Errorf("%w: it ends within the string that begins at line %d", ErrTruncated, s.at)
			return
		case c == '\\' && escapes:
			s.escape()
			continue
		case c == '\r':
			s.rawCRLF = s.rawCRLF || s.before("\n")
		case c == quote && !s.skip(string(rune(quote))):
			s.kind = kind
			return
		}
		s.keep(c)
	}
}

func (s *scanner) escape() {
	const letters, meanings = "0bnrtZ", "\x00\b\n\r\t\x1a"
	c, _ := s.byte() // at the end the caller fails
	if i := strings.IndexByte(letters, c); i >= 0 {
		c = meanings[i]
	} else if c == '%' || c == '_' { // these are escapes only in a pattern
		s.keep('\\')
	}
	s.keep(c)
}

// is reports whether the token is one of some keywords or signs.
func (s *scanner) is(texts ...string) bool {
	if s.kind != word && s.kind != sign {
		return false
	}
	for _, text := range texts {
		if len(text) == len(s.token) && strings.EqualFold(text, string(s.token)) {
			return true
		}
	}
	return false
}

// take is is, and then reads the next token if so.
func (s *scanner) take(texts ...string) bool {
	found := s.is(texts...)
	if found {
		s.next()
	}
	return found
}

func (s *scanner) isString() bool { return s.kind == singleQuoted || s.kind == doubleQuoted }
func (s *scanner) ended() bool    { return s.kind == endOfFile || s.kind == endOfStatement }
