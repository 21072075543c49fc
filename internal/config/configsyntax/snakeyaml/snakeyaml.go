// Package snakeyaml predicts whether Spring Boot loads a YAML text. It follows the grammar of SnakeYAML 2.2, which
// differs from the specification and from Go's parsers, and what Spring Boot 3.2 then requires of the result.
// It builds no values: it keeps only the anchors and the keys of the open mappings. It is pure.
//
// `make syntax-check` compares it with Spring's own loader.
package snakeyaml

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Observer is told what Read finds, not always in the order of the text. Offsets count bytes.
type Observer interface {
	// Fault is something that Spring fails on. The problem is a noun phrase with advice, and quotes nothing.
	Fault(offset int, problem string)
	// Plain is a scalar without quotes or a tag, as it is written.
	Plain(offset int, text string, role Role)
	// Setting is the value of a key or an item of a list, unless it is a collection.
	Setting(Setting)
	// Alias is a use of an anchor.
	Alias(name string)
	// EndOfDocument follows all else about a document.
	EndOfDocument()
}

// Role is what a node is to its parent.
type Role uint8

// The roles.
const (
	Root Role = iota
	Key
	Value
	Item
)

// maxDepth is the number of collections that SnakeYAML allows around a node.
const maxDepth = 50

// Read goes through all documents of a text, up to the first fault that leaves the structure unknown.
func Read(text string, observer Observer) {
	for i, r := range text {
		if !printable(r) || r == utf8.RuneError && !strings.HasPrefix(text[i:], "\ufffd") {
			observer.Fault(i, "a control character; remove it")
			return
		}
	}
	p := parser{scanner: scanner{text: text, observer: observer, keyAllowed: true}}
	if !p.sees(directive, documentStart, streamEnd) {
		p.document()
	}
	for {
		for p.accept(documentEnd) {
		}
		if p.directives(); p.sees(streamEnd) {
			return
		}
		p.expect(documentStart, "text after the end of the document; check the indentation")
		if !p.sees(directive, documentStart, documentEnd, streamEnd) {
			p.document()
		}
	}
}

func printable(r rune) bool {
	return r >= ' ' && r < 0x7f || r == '\t' || r == '\n' || r == '\r' || r == 0x85 || r >= 0xa0 && r != 0xfffe && r != 0xffff
}

type parser struct {
	scanner
	anchors map[string]node
	depth   int
	// place is that of the node that is being read.
	place place
}

func (p *parser) sees(kinds ...tokenKind) bool { return slices.Contains(kinds, p.peek().kind) }

func (p *parser) accept(kind tokenKind) bool {
	if !p.sees(kind) {
		return false
	}
	p.next()
	return true
}

func (p *parser) expect(kind tokenKind, problem string) {
	if !p.accept(kind) {
		p.stop(p.peek().offset, problem)
	}
}

var (
	directiveName = regexp.MustCompile(`^%([-\w]+)(?: |$)`)
	// knownDirective has the handle of a %TAG as its group.
	knownDirective = regexp.MustCompile(`^%(?:YAML +1\.\d{1,3}|TAG +(!(?:[-\w]*!)?) +` + uri + `)(?: +(?:#.*)?)?$`)
)

func (p *parser) directives() {
	for declared := map[string]bool{}; p.sees(directive); {
		t := p.next()
		name := directiveName.FindStringSubmatch(t.text)
		if name != nil && name[1] != "YAML" && name[1] != "TAG" {
			continue // others are ignored
		}
		m := knownDirective.FindStringSubmatch(t.text)
		if m == nil || declared[m[1]] {
			p.stop(t.offset, "a line that begins with % and is no valid directive, or repeats one")
			return
		}
		declared[m[1]] = true
	}
}

func (p *parser) document() {
	p.anchors = nil
	p.flatten(p.node(Root, false))
	p.observer.EndOfDocument()
}

// nodeBefore reads a node, which is empty if one of some tokens comes first.
func (p *parser) nodeBefore(role Role, inBlockMapping bool, ends ...tokenKind) node {
	if p.sees(ends...) {
		return node{offset: p.peek().offset, plain: true}
	}
	return p.node(role, inBlockMapping)
}

// node reads a node. In a block mapping, a sequence needs no indentation of its own.
func (p *parser) node(role Role, inBlockMapping bool) node {
	if p.sees(alias) {
		return p.aliased(p.next())
	}
	offset := p.peek().offset
	if p.depth > maxDepth {
		p.stop(offset, "more than 50 levels of nesting")
	}
	var name, label token
	for range 2 {
		if name.text == "" && p.sees(anchor) {
			name = p.next()
		} else if label.text == "" && p.sees(tag) {
			label = p.next()
		}
	}
	p.define(name.text, node{shape: unfinished})
	p.depth++
	n, found := p.content(inBlockMapping)
	p.depth--
	if !found && name.text == "" && label.text == "" {
		p.stop(p.peek().offset, "a missing value, or one that begins with a reserved character; put it in quotes")
	}
	if label.text != "" {
		n = p.tagged(n, label)
	} else if found && n.plain {
		p.untagged(n, role)
	}
	n.offset = offset
	if p.anchors[name.text].shape == unfinished { // or else a node inside took the name
		p.define(name.text, n)
	}
	return n
}

func (p *parser) define(name string, n node) {
	if name == "" {
		return
	}
	if p.anchors == nil {
		p.anchors = map[string]node{}
	}
	n.id = new(identify(n))
	p.anchors[name] = n
}

func (p *parser) aliased(t token) node {
	p.observer.Alias(t.text)
	n, known := p.anchors[t.text]
	if !known {
		p.observer.Fault(t.offset, "an alias without an anchor before it in the same document; if it is a value, put it in quotes")
	} else if n.shape == unfinished {
		p.observer.Fault(t.offset, "an alias inside its own anchor")
	}
	n.offset = t.offset
	return n
}

func (p *parser) content(inBlockMapping bool) (n node, found bool) {
	switch t := p.peek(); {
	case t.kind == plainScalar, t.kind == textScalar:
		p.next()
		return node{offset: t.offset, text: t.text, plain: t.kind == plainScalar}, true
	case t.kind == blockEntry && inBlockMapping:
		return p.blockItems(blockEntry, keySign, valueSign, blockEnd), true
	case p.accept(blockSequence):
		n = p.blockItems(blockEntry, blockEnd)
		p.expect(blockEnd, "a line that is no item of the list above it; check the indentation")
		return n, true
	case p.accept(blockMapping):
		return p.blockPairs(), true
	case p.accept(flowSequence):
		return p.flowItems(), true
	case p.accept(flowMapping):
		return p.flowPairs(), true
	}
	return node{plain: true}, false
}

func (p *parser) blockItems(ends ...tokenKind) node {
	n := node{shape: sequence}
	for p.sees(blockEntry) {
		sign := p.next().offset
		n.add(p.member(p.place.item(sign), sign, Item, false, ends...))
	}
	return n
}

func (p *parser) blockPairs() node {
	m := newPairs()
	for p.accept(keySign) {
		key, value := p.nodeBefore(Key, true, keySign, valueSign, blockEnd), node{}
		sign := p.peek().offset
		if p.accept(valueSign) || p.sees(plainScalar, textScalar) {
			value = p.member(p.place.below(key), sign, Value, true, keySign, valueSign, blockEnd)
		}
		p.put(&m, key, value)
	}
	p.expect(blockEnd, "text that is no key of the mapping above it; check the indentation and the quotes")
	return m.node
}

func (p *parser) flowItems() node {
	n := node{shape: sequence}
	for more := true; more && !p.sees(flowSequenceEnd); more = p.accept(flowEntry) {
		start := p.peek().offset
		if p.accept(keySign) {
			m := newPairs()
			p.flowPair(&m, p.place.item(start), flowSequenceEnd)
			n.add(m.node)
		} else {
			n.add(p.member(p.place.item(start), start, Item, false))
		}
	}
	p.expect(flowSequenceEnd, "a list that lacks a comma or its ]; put values with special characters in quotes")
	return n
}

func (p *parser) flowPairs() node {
	m := newPairs()
	for more := true; more && !p.sees(flowMappingEnd); more = p.accept(flowEntry) {
		if p.accept(keySign) {
			p.flowPair(&m, p.place, flowMappingEnd)
		} else {
			p.put(&m, p.node(Key, false), node{})
		}
	}
	p.expect(flowMappingEnd, "a mapping that lacks a comma or its }; put values with special characters in quotes")
	return m.node
}

func (p *parser) flowPair(m *pairs, at place, end tokenKind) {
	key, value := p.nodeBefore(Key, false, valueSign, flowEntry, end), node{}
	sign := p.peek().offset
	if p.accept(valueSign) {
		value = p.member(at.below(key), sign, Value, false, flowEntry, end)
	}
	p.put(m, key, value)
}
