package snakeyaml

import (
	"slices"
	"strings"
	"unicode/utf8"
)

type tokenKind uint8

const (
	streamEnd tokenKind = iota
	directive
	documentStart
	documentEnd
	blockSequence
	blockMapping
	blockEnd
	blockEntry
	flowSequence
	flowSequenceEnd
	flowMapping
	flowMappingEnd
	flowEntry
	keySign
	valueSign
	alias
	anchor
	tag
	plainScalar
	textScalar // quoted, literal or folded
)

// token is a part of the text. Those that the indentation implies are empty.
type token struct {
	kind   tokenKind
	offset int
	text   string
}

// mark is a place in the text. All but the offset count characters, from 0.
type mark struct{ offset, index, line, column int }

// candidate is a token that becomes a key if a colon follows on its line, within longestKey characters.
type candidate struct {
	mark
	number, flow int
	required     bool
}

const longestKey = 1024

// scanner splits a text into tokens. It looks ahead no further than a key can be long.
type scanner struct {
	mark
	text     string
	observer Observer
	stopped  bool

	queue       []token
	head, taken int
	candidates  []candidate // in the order of the text, at most one for each depth of flow collections
	indents     []int
	flow        int
	keyAllowed  bool
}

// stop reports a fault after which the structure is unknown. Only streamEnd follows.
func (s *scanner) stop(offset int, problem string) {
	if !s.stopped {
		s.observer.Fault(offset, problem)
	}
	s.stopped = true
}

func (s *scanner) peek() token {
	for !s.stopped && s.needsMore() {
		s.fetch()
	}
	if s.stopped {
		return token{offset: s.offset}
	}
	return s.queue[s.head]
}

func (s *scanner) next() token {
	t := s.peek()
	if !s.stopped {
		s.head, s.taken = s.head+1, s.taken+1
	}
	if s.head > len(s.queue)/2 {
		s.queue, s.head = slices.Delete(s.queue, 0, s.head), 0
	}
	return t
}

func (s *scanner) needsMore() bool {
	s.expireCandidates()
	return s.head == len(s.queue) || len(s.candidates) > 0 && s.candidates[0].number == s.taken
}

func (s *scanner) rest() string { return s.text[s.offset:] }

// at is the byte n bytes ahead, or 0 after the end.
func (s *scanner) at(n int) byte {
	if s.offset+n >= len(s.text) {
		return 0
	}
	return s.text[s.offset+n]
}

// breakAt is the length of the line break n bytes ahead, or 0.
func (s *scanner) breakAt(n int) int {
	switch c := s.at(n); {
	case c == '\r' && s.at(n+1) == '\n', c == 0xc2 && s.at(n+1) == 0x85:
		return 2
	case c == '\r', c == '\n':
		return 1
	case c == 0xe2 && s.at(n+1) == 0x80 && (s.at(n+2) == 0xa8 || s.at(n+2) == 0xa9):
		return 3
	}
	return 0
}

func (s *scanner) lineEndsAt(n int) bool { return s.at(n) == 0 || s.breakAt(n) > 0 }

func (s *scanner) blankAt(n int) bool { return s.oneOf(n, " \t") || s.lineEndsAt(n) }

func (s *scanner) oneOf(n int, set string) bool { return strings.IndexByte(set, s.at(n)) >= 0 }

// advance passes n characters of a line.
func (s *scanner) advance(n int) {
	for ; n > 0 && s.offset < len(s.text); n-- {
		_, size := utf8.DecodeRuneInString(s.rest())
		s.offset, s.index, s.column = s.offset+size, s.index+1, s.column+1
	}
}

// skip passes the characters of a set and returns their number.
func (s *scanner) skip(set string) (n int) {
	for ; s.oneOf(0, set); n++ {
		s.advance(1)
	}
	return n
}

func (s *scanner) skipLine() {
	for !s.lineEndsAt(0) {
		s.advance(1)
	}
}

func (s *scanner) skipBreak() bool {
	n := s.breakAt(0)
	if n > 0 {
		s.mark = mark{s.offset + n, s.index + 1, s.line + 1, 0}
	}
	return n > 0
}

// skipSpaces passes the spaces between tokens. Unlike the specification, SnakeYAML takes no tab there.
func (s *scanner) skipSpaces() {
	if s.skip(" "); s.at(0) == '\t' {
		s.observer.Fault(s.offset, "a tab outside a text or comment; use spaces")
		s.skip(" \t")
	}
}

func (s *scanner) skipComment() {
	if s.skipSpaces(); s.at(0) == '#' {
		s.skipLine()
	}
}

func (s *scanner) atMarker(marker string) bool {
	return s.column == 0 && strings.HasPrefix(s.rest(), marker) && s.blankAt(len(marker))
}

func (s *scanner) indent() int {
	if len(s.indents) == 0 {
		return -1
	}
	return s.indents[len(s.indents)-1]
}

// emit queues the text from an offset up to here.
func (s *scanner) emit(kind tokenKind, from int) {
	s.queue = append(s.queue, token{kind, from, s.text[from:s.offset]})
}

// emitSign queues the next n characters.
func (s *scanner) emitSign(kind tokenKind, n int, keyAllowed bool) {
	s.dropCandidate()
	s.advance(n)
	s.emit(kind, s.offset-n)
	s.keyAllowed = keyAllowed
}

func (s *scanner) closeBlocks(column int) {
	for s.flow == 0 && s.indent() > column {
		s.indents = s.indents[:len(s.indents)-1]
		s.emit(blockEnd, s.offset)
	}
}

// openBlock starts a block collection at a position of the queue, if the mark is indented further than the last.
func (s *scanner) openBlock(kind tokenKind, at mark, position int) {
	if s.flow == 0 && s.indent() < at.column {
		s.indents = append(s.indents, at.column)
		s.queue = slices.Insert(s.queue, position, token{kind: kind, offset: at.offset})
	}
}

func (s *scanner) addCandidate() {
	if s.keyAllowed {
		s.dropCandidate()
		s.candidates = append(s.candidates, candidate{s.mark, s.taken + len(s.queue) - s.head, s.flow, s.flow == 0 && s.indent() == s.column})
	}
	s.keyAllowed = false
}

func (s *scanner) takeCandidate() (c candidate, ok bool) {
	if last := len(s.candidates) - 1; last >= 0 && s.candidates[last].flow == s.flow {
		c, s.candidates = s.candidates[last], s.candidates[:last]
		return c, true
	}
	return c, false
}

func (s *scanner) dropCandidate() {
	c, _ := s.takeCandidate()
	s.giveUp(c)
}

func (s *scanner) expireCandidates() {
	for len(s.candidates) > 0 && (s.candidates[0].line != s.line || s.index-s.candidates[0].index > longestKey) {
		s.giveUp(s.candidates[0])
		s.candidates = slices.Delete(s.candidates, 0, 1)
	}
}

func (s *scanner) giveUp(c candidate) {
	if c.required {
		s.stop(c.offset, "a key without a colon and a space after it, or a value that is not indented")
	}
}

// fetch queues at least one token, or stops.
func (s *scanner) fetch() {
	for s.skipComment(); s.skipBreak(); s.skipComment() {
		s.keyAllowed = s.keyAllowed || s.flow == 0
	}
	s.expireCandidates()
	s.closeBlocks(s.column)
	switch c := s.at(0); {
	case c == 0:
		s.fetchBoundary(streamEnd, 0)
		s.candidates = nil
	case s.atMarker("---"):
		s.fetchBoundary(documentStart, 3)
	case s.atMarker("..."):
		s.fetchBoundary(documentEnd, 3)
	case c == '%' && s.column == 0:
		s.fetchDirective()
	case c == '[':
		s.fetchFlowStart(flowSequence)
	case c == '{':
		s.fetchFlowStart(flowMapping)
	case c == ']' && s.flow > 0:
		s.emitSign(flowSequenceEnd, 1, false)
		s.flow--
	case c == '}' && s.flow > 0:
		s.emitSign(flowMappingEnd, 1, false)
		s.flow--
	case c == ',':
		s.emitSign(flowEntry, 1, true)
	case c == '-' && s.blankAt(1):
		s.fetchEntry(blockEntry, blockSequence)
	case c == '?' && (s.flow > 0 || s.blankAt(1)):
		s.fetchEntry(keySign, blockMapping)
	case c == ':' && (s.flow > 0 || s.blankAt(1)):
		s.fetchValue()
	case c == '*':
		s.fetchName(alias)
	case c == '&':
		s.fetchName(anchor)
	case c == '!':
		s.fetchTag()
	case (c == '|' || c == '>') && s.flow == 0:
		s.fetchBlockScalar()
	case c == '\'' || c == '"':
		s.fetchQuoted()
	case s.oneOf(0, "]}|>%@`"):
		s.stop(s.offset, "a value that begins with a reserved character; put it in quotes")
	default:
		s.fetchPlain()
	}
}

func (s *scanner) fetchBoundary(kind tokenKind, n int) {
	s.closeBlocks(-1)
	s.emitSign(kind, n, false)
}

func (s *scanner) fetchDirective() {
	s.closeBlocks(-1)
	s.dropCandidate()
	from := s.offset
	s.skipLine()
	s.emit(directive, from)
}

func (s *scanner) fetchFlowStart(kind tokenKind) {
	s.addCandidate()
	s.flow++
	s.emitSign(kind, 1, true)
}

// fetchEntry queues a sign that begins an entry of a block collection.
func (s *scanner) fetchEntry(kind, block tokenKind) {
	if s.flow == 0 && !s.keyAllowed {
		s.stop(s.offset, "a colon, dash or question mark where no entry can begin; check the indentation, or put the value in quotes")
	}
	s.openBlock(block, s.mark, len(s.queue))
	s.emitSign(kind, 1, s.flow == 0)
}

func (s *scanner) fetchValue() {
	key, ok := s.takeCandidate()
	if !ok {
		s.fetchEntry(valueSign, blockMapping)
		return
	}
	position := s.head + key.number - s.taken
	s.queue = slices.Insert(s.queue, position, token{kind: keySign, offset: key.offset})
	s.openBlock(blockMapping, key.mark, position)
	s.emitSign(valueSign, 1, false)
}
