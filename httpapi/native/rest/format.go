package rest

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

var jsonFormat = huma.Format{Marshal: huma.DefaultJSONFormat.Marshal, Unmarshal: unmarshal}

// formats has the key "json" for huma's errors, whose type is application/problem+json.
var formats = map[string]huma.Format{typeJSON: jsonFormat, "json": jsonFormat}

var errEscape = errors.New(`invalid escape sequence in a string; write a backslash as \\`)

// unmarshal is huma's decoder, whose error for a bad escape would quote the characters after it, such as part of a password.
func unmarshal(body []byte, into any) error {
	err := huma.DefaultJSONFormat.Unmarshal(body, into)
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok && strings.Contains(bad.Error(), "escape sequence") {
		return errEscape
	}
	return err
}
