package yamldoc

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
)

// jsonReader reads JSON token by token, without the YAML parser's tree.
type jsonReader struct {
	tokens *jsontext.Decoder
	text   []byte
	// line is the one at offset.
	offset int64
	line   int32
}

func parseJSON(text []byte) (Value, error) {
	tokens := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true)) // Value.Fields reports them
	r := jsonReader{tokens: tokens, text: text, line: 1}
	root, err := r.value(1)
	if err != nil {
		return Value{}, r.explain(err)
	}
	if rest := bytes.TrimLeft(text[tokens.InputOffset():], " \t\n"); len(rest) > 0 {
		return Value{}, fmt.Errorf("line %d: has more text after the end of the JSON", r.advance(int64(len(text)-len(rest))))
	}
	return root, nil
}

// advance returns the line at a later offset.
func (r *jsonReader) advance(offset int64) int32 {
	if offset > r.offset {
		r.line += int32(bytes.Count(r.text[r.offset:offset], []byte("\n")))
		r.offset = offset
	}
	return r.line
}

func (r *jsonReader) explain(err error) error {
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return fmt.Errorf("line %d: the JSON is cut off, or lacks a closing bracket", r.advance(int64(len(bytes.TrimRight(r.text, "\n")))))
	}
	if bad, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		err = fmt.Errorf("line %d: is not valid JSON: %w", r.advance(bad.ByteOffset), bad.Err)
		if len(r.text) > maxAlmostJSON {
			return fmt.Errorf("%w; above %d KiB, JSON can have no comments, trailing commas or words without double quotes", err, maxAlmostJSON>>10)
		}
	}
	return err
}

func (r *jsonReader) value(depth int) (Value, error) {
	token, err := r.tokens.ReadToken()
	if err != nil {
		return Value{}, err
	}
	v := Value{line: r.advance(r.tokens.InputOffset())}
	if depth > maxDepth {
		return v, tooDeep(v.Line())
	}
	switch token.Kind() {
	case 'n':
	case '{':
		v.kind = mapping
		v.content, err = r.content(depth, '}')
	case '[':
		v.kind = list
		v.content, err = r.content(depth, ']')
	default:
		v.kind, v.text, v.plain = single, token.String(), token.Kind() != '"'
	}
	return v, err
}

// content reads up to and including the closing bracket.
func (r *jsonReader) content(depth int, closing jsontext.Kind) ([]Value, error) {
	var children []Value
	for r.tokens.PeekKind() != closing {
		child, err := r.value(depth + 1)
		if err != nil {
			return nil, err
		}
		children = append(children, child)
	}
	_, err := r.tokens.ReadToken()
	return append([]Value(nil), children...), err // without the spare capacity
}
