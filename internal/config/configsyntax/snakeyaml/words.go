package snakeyaml

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// This file scans the tokens that have a text of their own: names, tags and scalars.

func (s *scanner) fetchName(kind tokenKind) {
	s.addCandidate()
	s.advance(1)
	from := s.offset
	for !s.blankAt(0) && !s.oneOf(0, ":,[]{}/.*&") {
		s.advance(1)
	}
	if s.offset == from || !s.blankAt(0) && !s.oneOf(0, ":,]}") {
		s.stop(from-1, "an anchor or alias with no name, or with one of . / * & [ { in it; rename it, or put the value in quotes")
	}
	s.queue = append(s.queue, token{kind, from - 1, s.text[from:s.offset]})
}

const uri = `(?:[-\w;/?:@&=+$,.!~*'()\[\]]|%[[:xdigit:]]{2})+`

var tagForm = regexp.MustCompile(`^!(?:<` + uri + `>|` + uri + `)?$`)

func (s *scanner) fetchTag() {
	s.addCandidate()
	from := s.offset
	for !s.blankAt(0) {
		s.advance(1)
	}
	if !tagForm.MatchString(s.text[from:s.offset]) {
		s.stop(from, unknownTag)
	}
	s.emit(tag, from)
}

func (s *scanner) fetchBlockScalar() {
	s.dropCandidate()
	s.keyAllowed = true
	from, indent := s.offset, max(s.indent()+1, 1)
	increment := s.blockHeader()
	if increment > 0 {
		indent += increment - 1
	}
	for more := increment == 0; more; more = s.skipBreak() { // the first lines set the indentation
		s.skip(" ")
		indent = max(indent, s.column)
	}
	for {
		for s.column < indent && s.at(0) == ' ' {
			s.advance(1)
		}
		if s.column == indent {
			s.skipLine()
		}
		if !s.skipBreak() {
			break
		}
	}
	s.emit(textScalar, from)
}

// blockHeader passes the first line of a block scalar and returns its indentation indicator, 0 for none.
func (s *scanner) blockHeader() (increment int) {
	s.advance(1)
	for chomping := false; ; s.advance(1) {
		if !chomping && s.oneOf(0, "+-") {
			chomping = true
		} else if increment == 0 && s.oneOf(0, "123456789") {
			increment = int(s.at(0) - '0')
		} else {
			break
		}
	}
	if s.blankAt(0) {
		s.skipComment()
	}
	if !s.lineEndsAt(0) {
		s.stop(s.offset, "text after | or >; start it on the next line, or put the value in quotes")
	}
	s.skipBreak()
	return increment
}

func (s *scanner) fetchQuoted() {
	s.addCandidate()
	from, quote := s.offset, s.at(0)
	for s.advance(1); ; {
		switch c := s.at(0); {
		case c == 0 || s.atMarker("---") || s.atMarker("..."):
			s.stop(from, "a quote that is not closed")
			return
		case c == '\'' && quote == c && s.at(1) == c:
			s.advance(2)
		case c == quote:
			s.advance(1)
			s.emit(textScalar, from)
			return
		case c == '\\' && quote == '"':
			s.escape()
		case !s.skipBreak():
			s.advance(1)
		}
	}
}

// escape passes a backslash and the character after it.
func (s *scanner) escape() {
	from := s.offset
	if s.advance(1); s.skipBreak() {
		return
	}
	known := s.oneOf(0, `0abtnvfre "\N_LP`)
	if i := strings.IndexByte("xuU", s.at(0)); i >= 0 && len(s.rest()) > 2<<i {
		code, err := strconv.ParseUint(s.rest()[1:1+2<<i], 16, 32)
		known = err == nil && code <= unicode.MaxRune
	}
	if !known {
		s.observer.Fault(from, "an unknown escape in double quotes; remove or double the backslash, or use single quotes")
	}
	s.advance(1)
}

func (s *scanner) fetchPlain() {
	s.addCandidate()
	from, to := s.offset, s.offset
	for s.plainWord() {
		to, s.keyAllowed = s.offset, false
		if !s.plainSpaces() || s.at(0) == '#' || s.flow == 0 && s.column <= s.indent() {
			break
		}
	}
	s.queue = append(s.queue, token{plainScalar, from, s.text[from:to]})
}

func (s *scanner) plainWord() bool {
	const flowSigns = ",[]{}"
	from := s.offset
	for ; !s.blankAt(0); s.advance(1) {
		if s.at(0) == ':' && (s.blankAt(1) || s.flow > 0 && s.oneOf(1, flowSigns)) || s.flow > 0 && s.oneOf(0, flowSigns) {
			break
		}
		if s.flow > 0 && s.at(0) == '?' {
			s.observer.Fault(s.offset, "a question mark in an unquoted value inside [ ] or { }; put the value in quotes")
		}
	}
	return s.offset > from
}

// plainSpaces passes the blanks after a word, and reports whether another word may follow.
func (s *scanner) plainSpaces() bool {
	from := s.offset
	for s.skip(" \t"); s.skipBreak(); s.skip(" ") {
		s.keyAllowed = true
		if strings.HasPrefix(s.rest(), "---") || s.atMarker("...") {
			return false
		}
	}
	return s.offset > from
}
