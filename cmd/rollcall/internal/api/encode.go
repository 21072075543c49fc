package api

import (
	jsonv1 "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// exact writes like encoding/json, but does not replace invalid UTF-8. Its errors tell their place.
var exact = json.JoinOptions(jsonv1.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false), jsonv1.ReportErrorsWithLegacySemantics(false))

// encode makes the body of a request. It refuses invalid UTF-8 as a node would.
func encode(body any) ([]byte, error) {
	raw, err := json.Marshal(body, exact)
	if bad, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		field := strings.Join(slices.Collect(bad.JSONPointer.Tokens()), ".")
		return nil, &Error{Status: http.StatusBadRequest, Code: apiv1.CodeInvalid, Field: field,
			Message: field + " is not UTF-8: check the encoding of the terminal or the script"}
	}
	if err != nil { // such as a weight of NaN
		return nil, fmt.Errorf("encode the request: %w", err)
	}
	return raw, nil
}
