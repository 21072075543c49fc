package yamldoc

import (
	"errors"
	"fmt"
	"slices"
)

type kind uint8

const (
	null kind = iota
	single
	list
	mapping
)

// Value is a part of a document. The zero Value is null.
type Value struct {
	text string
	// content has the items of a list, or keys and values in turn. An alias shares its anchor's.
	content []Value
	line    int32
	kind    kind
	// plain says that text has neither quotes nor a tag.
	plain bool
}

// Field is an entry of a mapping. Line is that of its key.
type Field struct {
	Key   string
	Line  int
	Value Value
}

// Line is where v is written, from 1.
func (v Value) Line() int { return max(int(v.line), 1) }

// Null reports whether v is absent, null or ~.
func (v Value) Null() bool { return v.kind == null }

// Unquoted reports whether v is a single value without quotes or a tag.
func (v Value) Unquoted() bool { return v.kind == single && v.plain }

// Text returns a single value as it is spelled; null is empty.
func (v Value) Text() (string, error) {
	switch v.kind {
	case null:
		return "", nil
	case single:
		return v.text, nil
	}
	return "", errors.New("must be a single value, not a list or a mapping")
}

// Items returns the items of a list, which the caller must not modify. ok is false for other values.
func (v Value) Items() (items []Value, ok bool) {
	if v.kind != list {
		return nil, false
	}
	return v.content, true
}

// Fields returns the entries of a mapping; null has none. A key of its own wins over one that
// << merges in, wherever it stands. The errors name the line.
func (v Value) Fields() ([]Field, error) {
	if v.kind != mapping && v.kind != null {
		return nil, fmt.Errorf("line %d: must be a mapping of the form key: value", v.Line())
	}
	fields, lines := make([]Field, 0, len(v.content)/2), map[string]int{}
	var merged []Value
	for pair := range slices.Chunk(v.content, 2) {
		key, value := pair[0], pair[1]
		switch first, twice := lines[key.text]; {
		case key.kind == list || key.kind == mapping:
			return nil, fmt.Errorf("line %d: a key must be a single value", key.Line())
		case key.text == "<<" && key.plain && value.kind == list:
			merged = append(merged, value.content...)
		case key.text == "<<" && key.plain:
			merged = append(merged, value)
		case twice:
			return nil, fmt.Errorf("line %d: key %.80q is already set on line %d", key.Line(), key.text, first)
		default:
			fields, lines[key.text] = append(fields, Field{key.text, key.Line(), value}), key.Line()
		}
	}
	for _, source := range merged {
		more, err := source.Fields()
		if err != nil {
			return nil, err
		}
		for _, f := range more {
			if _, set := lines[f.Key]; !set {
				fields, lines[f.Key] = append(fields, f), f.Line
			}
		}
	}
	return fields, nil
}
