package snakeyaml

import (
	"strconv"
	"strings"
)

// This file tells the observer of the properties that Spring makes of the scalars.

// Setting is a scalar with the key that it belongs to.
type Setting struct {
	// Key is the nearest key, also for an item of a list. Path is the whole name of the property.
	Key       string
	KeyOffset int
	Path      Path
	// Offset is that of the value or its anchor. For an empty value without one, it is just after the : or -.
	Offset int
	// Plain is the value, if its form decides its type.
	Plain  string
	Empty  bool
	Anchor string
}

// IsNumber reports whether Spring reads a plain scalar as a number.
func IsNumber(plain string) bool {
	c := identify(node{text: plain, plain: true}).class
	return c == integer || c == float
}

// Path is a hash of a property's name, so that a long name takes no more memory than a short one.
type Path uint64

// PathAt is the path of something without a name, such as an item of a list, by its offset.
func PathAt(offset int) Path { return Path(0).Child(strconv.Itoa(offset)).Child("[]") }

// Child is the path of a key below this one. Child("a.b") equals Child("a").Child("b").
func (p Path) Child(key string) Path {
	const prime = 1099511628211 // of FNV-1a
	p = (p ^ '.') * prime
	for i := range len(key) {
		p = (p ^ Path(key[i])) * prime
	}
	return p
}

// place is where a node stands in its document.
type place struct {
	key    string
	offset int
	path   Path
}

func (p place) below(key node) place {
	id := identify(key)
	if id.class == collection || id.value == "<<" {
		return place{path: PathAt(key.offset)}
	}
	if id.class != text { // Spring writes a number or a boolean as an index
		return place{id.value, key.offset, p.path.Child("[").Child(id.value)}
	}
	return place{id.value, key.offset, p.path.Child(id.value)}
}

func (p place) item(offset int) place { return place{p.key, offset, PathAt(offset)} }

// member reads a value or an item, which follows the sign at an offset.
func (p *parser) member(at place, sign int, role Role, inBlockMapping bool, ends ...tokenKind) node {
	first := p.peek()
	outer := p.place
	p.place = at
	n := p.nodeBefore(role, inBlockMapping, ends...)
	p.place = outer
	if n.shape != scalar {
		return n
	}
	s := Setting{Key: at.key, KeyOffset: at.offset, Path: at.path, Offset: n.offset}
	written := first.kind != alias && !strings.HasPrefix(first.text, "!")
	if written && n.plain {
		s.Plain = n.text
		s.Empty = n.text == ""
	}
	if first.kind == anchor {
		s.Anchor = first.text
	} else if s.Empty {
		s.Offset = sign + 1
	}
	p.observer.Setting(s)
	return n
}
