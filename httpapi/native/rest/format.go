package rest

import (
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unsafe"

	"github.com/danielgtaylor/huma/v2"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
)

var jsonFormat = huma.Format{Marshal: huma.DefaultJSONFormat.Marshal, Unmarshal: unmarshal}

// formats has the key "json" for huma's errors, whose type is application/problem+json.
var formats = map[string]huma.Format{typeJSON: jsonFormat, "json": jsonFormat}

// strict reads like encoding/json, which takes a field in any letter case. But it neither replaces invalid UTF-8
// nor merges a repeated field, and its errors tell their place.
var strict = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false), jsontext.AllowDuplicateNames(false),
	jsonv1.ReportErrorsWithLegacySemantics(false))

// beforeKey separates a problem from its key, since huma keeps only the text of an error. No problem contains it.
const beforeKey = "\n"

// unmarshal decodes a body. Its errors of syntax quote nothing from a string, which may be a password.
func unmarshal(body []byte, into any) error {
	err := json.Unmarshal(body, into, strict)
	if bad, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		line, column := configsyntax.Position(unsafe.String(unsafe.SliceData(body), len(body)), int(bad.ByteOffset)) // which keeps nothing
		place := fmt.Sprintf(" (line %d, column %d)", line, column)
		return errors.New(syntaxProblem(bad.Err) + place + beforeKey + keyOf(bad.JSONPointer))
	}
	if bad, ok := errors.AsType[*json.SemanticError](err); ok && bad.Err != nil {
		return errors.New(request.Shorten(strings.ReplaceAll(bad.Err.Error(), beforeKey, " ")) + beforeKey + keyOf(bad.JSONPointer))
	}
	return err
}

func syntaxProblem(err error) string {
	switch text := err.Error(); {
	case errors.Is(err, jsontext.ErrDuplicateName):
		return "is repeated, perhaps in another letter case"
	case strings.Contains(text, "escape sequence"), strings.Contains(text, "surrogate pair"): // these quote the text
		return `invalid escape sequence or lone surrogate; write a backslash as \\`
	default:
		return text
	}
}

// keyOf spells a place as huma does, such as changes[0].content.
func keyOf(place jsontext.Pointer) string {
	var key string
	for token := range jsontext.Pointer(request.Shorten(string(place))).Tokens() {
		if _, err := strconv.Atoi(token); err == nil {
			key += "[" + token + "]"
		} else {
			key += "." + token
		}
	}
	return strings.TrimPrefix(key, ".")
}
