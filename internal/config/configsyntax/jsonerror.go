package configsyntax

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
)

// ExplainJSON rewords the error with which encoding/json has refused a text. A fault of syntax becomes an *Error,
// and a wrong type is given without the names of Go.
func ExplainJSON(text string, err error) error {
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("%.200s must be %s, not %s", cmp.Or(wrong.Field, "it"), nounOf(wrong.Type), cmp.Or(jsonNouns[wrong.Value], "this value"))
	}
	if errors.As(err, new(*json.SyntaxError)) {
		if bad := InvalidJSON(text); bad != nil {
			return bad
		}
	}
	return err
}

var jsonNouns = map[string]string{"object": "an object", "array": "a list", "string": "a string", "number": "a number", "bool": "true or false"}

func nounOf(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Map, reflect.Struct:
		return "an object"
	case reflect.Slice:
		return "a list"
	case reflect.String:
		return "a string"
	case reflect.Bool:
		return "true or false"
	}
	return "a number in its range"
}
