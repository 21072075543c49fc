package output

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"regexp"
	"strconv"
	"strings"
)

var (
	// plainScalar matches the strings that need no quotes in any position.
	plainScalar = regexp.MustCompile(`^[A-Za-z][\w./@-]*( [\w./@-]+)*$`)
	// keyword matches the words that YAML 1.1 or 1.2 does not read as strings.
	keyword = regexp.MustCompile(`^(?i:y|n|yes|no|on|off|true|false|null|nan|inf)$`)
)

// encodeYAML rewrites the JSON of v in block style, so both formats have the same fields in
// the same order. It quotes and escapes every key and string that is not plain words.
func encodeYAML(v any) (string, error) {
	raw, err := json.Marshal(v)
	if err != nil {
		return "", err
	}
	w := yamlWriter{tokens: jsontext.NewDecoder(bytes.NewBuffer(raw), jsontext.AllowDuplicateNames(true)), spelled: map[string]string{}}
	w.Grow(len(raw))
	err = w.value(0, false)
	w.WriteByte('\n')
	return w.String(), err
}

type yamlWriter struct {
	strings.Builder
	tokens *jsontext.Decoder
	// spelled has the spelling of each string so far. Keys and most values repeat.
	spelled map[string]string
}

// value writes the next one. After a key a block begins on a new line, and otherwise where the line has come to.
func (w *yamlWriter) value(depth int, afterKey bool) error {
	token, err := w.tokens.ReadToken()
	if err != nil {
		return err
	}
	kind := token.Kind()
	text := token.String()
	switch kind {
	case '"':
		text = w.spell(text)
	case '{', '[':
		if !w.atEnd() {
			return w.block(kind, depth, afterKey)
		}
		token, err = w.tokens.ReadToken()
		text += token.String()
	}
	if afterKey {
		w.WriteByte(' ')
	}
	w.WriteString(text)
	return err
}

// block writes the entries of a collection, and reads its closing bracket.
func (w *yamlWriter) block(kind jsontext.Kind, depth int, newLine bool) error {
	for ; !w.atEnd(); newLine = true {
		if newLine {
			w.WriteByte('\n')
			w.WriteString(strings.Repeat(" ", 2*depth))
		}
		mark := "- "
		if kind == '{' {
			if err := w.value(depth, false); err != nil {
				return err
			}
			mark = ":"
		}
		w.WriteString(mark)
		if err := w.value(depth+1, kind == '{'); err != nil {
			return err
		}
	}
	_, err := w.tokens.ReadToken()
	return err
}

func (w *yamlWriter) atEnd() bool {
	next := w.tokens.PeekKind()
	return next == '}' || next == ']'
}

func (w *yamlWriter) spell(text string) string {
	spelling, known := w.spelled[text]
	if known {
		return spelling
	}
	spelling = text
	if !plainScalar.MatchString(text) || keyword.MatchString(text) {
		spelling = strconv.Quote(text)
	}
	w.spelled[text] = spelling
	return spelling
}
