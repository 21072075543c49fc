package output

import (
	"bytes"
	"encoding/json"
	"fmt"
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
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	text, _, err := yamlValue(dec)
	return text + "\n", err
}

// yamlValue renders the next value without indentation. A block needs lines of its own.
func yamlValue(dec *json.Decoder) (text string, block bool, err error) {
	token, err := dec.Token()
	if err != nil {
		return "", false, err
	}
	switch token {
	case json.Delim('{'):
		return yamlCollection(dec, "{}", yamlField)
	case json.Delim('['):
		return yamlCollection(dec, "[]", yamlItem)
	case nil:
		return "null", false, nil
	}
	if s, ok := token.(string); ok && (!plainScalar.MatchString(s) || keyword.MatchString(s)) {
		return strconv.Quote(s), false, nil
	}
	return fmt.Sprint(token), false, nil
}

func yamlCollection(dec *json.Decoder, empty string, next func(*json.Decoder) (string, error)) (string, bool, error) {
	var entries []string
	for dec.More() {
		entry, err := next(dec)
		if err != nil {
			return "", false, err
		}
		entries = append(entries, entry)
	}
	_, err := dec.Token() // the closing bracket
	if len(entries) == 0 {
		return empty, false, err
	}
	return strings.Join(entries, "\n"), true, err
}

func yamlField(dec *json.Decoder) (string, error) {
	key, _, err := yamlValue(dec)
	if err != nil {
		return "", err
	}
	value, block, err := yamlValue(dec)
	if block {
		return key + ":" + indented("\n"+value), err
	}
	return key + ": " + value, err
}

func yamlItem(dec *json.Decoder) (string, error) {
	value, _, err := yamlValue(dec)
	return "- " + indented(value), err
}

func indented(text string) string { return strings.ReplaceAll(text, "\n", "\n  ") }
