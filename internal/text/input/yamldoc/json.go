package yamldoc

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// jsonReader reads valid JSON token by token, without the YAML parser's tree.
type jsonReader struct {
	tokens *json.Decoder
	text   []byte
	offset int64
	line   int32
}

func parseJSON(text []byte) (Value, error) {
	r := jsonReader{tokens: json.NewDecoder(bytes.NewReader(text)), text: text, line: 1}
	r.tokens.UseNumber()
	return r.value(1)
}

func (r *jsonReader) value(depth int) (Value, error) {
	token, err := r.tokens.Token()
	end := r.tokens.InputOffset()
	r.line, r.offset = r.line+int32(bytes.Count(r.text[r.offset:end], []byte("\n"))), end
	v := Value{line: r.line}
	if depth > maxDepth {
		return v, tooDeep(v.Line())
	}
	switch token := token.(type) {
	case nil:
	case string:
		v.kind, v.text = single, token
	case json.Delim:
		if v.kind = list; token == '{' {
			v.kind = mapping
		}
		for r.tokens.More() {
			child, err := r.value(depth + 1)
			if err != nil {
				return v, err
			}
			v.content = append(v.content, child)
		}
		v.content = append([]Value(nil), v.content...) // without the spare capacity
		_, err = r.tokens.Token()                      // the closing bracket
	default:
		v.kind, v.text, v.plain = single, fmt.Sprint(token), true
	}
	return v, err
}
