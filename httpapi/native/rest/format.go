package rest

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/danielgtaylor/huma/v2"
)

// formats replaces huma's own decoder, which refuses a repeated key. Clients may send one, and the last value counts.
var formats = map[string]huma.Format{
	typeJSON: {Marshal: huma.DefaultJSONFormat.Marshal, Unmarshal: unmarshal},
}

var errEscape = errors.New(`invalid escape sequence in a string; write a backslash as \\`)

// unmarshal is json.Unmarshal, whose error for a bad escape would quote the characters after it, such as part of a password.
func unmarshal(body []byte, into any) error {
	err := json.Unmarshal(body, into)
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok && strings.Contains(bad.Error(), "escape sequence") {
		return errEscape
	}
	return err
}
