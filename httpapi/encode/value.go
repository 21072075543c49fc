package encode

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// AppendValue appends v as encoding/json writes it, `<`, `>` and `&` as they are. It is for
// answers that are asked for seldom: fields in the order of a struct, and the types below
// for what Java prints otherwise. It fails for values that JSON does not have.
func AppendValue(b []byte, v any) ([]byte, error) {
	out := bytes.NewBuffer(b)
	e := json.NewEncoder(out)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return nil, fmt.Errorf("encode an answer: %w", err)
	}
	return bytes.TrimSuffix(out.Bytes(), []byte("\n")), nil
}

// Double is a number as Java prints a double.
type Double float64

// MarshalJSON is AppendDouble.
func (d Double) MarshalJSON() ([]byte, error) { return AppendDouble(nil, float64(d)), nil }

// Float is a number as Java prints a float.
type Float float64

// MarshalJSON is AppendFloat.
func (f Float) MarshalJSON() ([]byte, error) { return AppendFloat(nil, float64(f)), nil }

// Metadata is an object in the order of its keys, {} when it is empty.
type Metadata registry.Metadata

// MarshalJSON is AppendMetadata.
func (m Metadata) MarshalJSON() ([]byte, error) {
	return AppendMetadata(nil, registry.Metadata(m)), nil
}

// Selector is a selector as Nacos 1 prints it.
type Selector registry.Selector

// MarshalJSON is AppendSelector.
func (s Selector) MarshalJSON() ([]byte, error) {
	return AppendSelector(nil, registry.Selector(s)), nil
}

// V1Selector is a selector for a v1 response. Nacos 2 adds the source of its labels.
func V1Selector(s registry.Selector, nacos2 bool) json.RawMessage {
	b := AppendSelector(nil, s)
	if !nacos2 {
		return b
	}
	source := "NONE"
	if s.Type == registry.SelectorLabel {
		source = "CMDB"
	}
	return append(b[:len(b)-len("}")], `,"contextType":"`+source+`"}`...)
}

// CheckerTypes lists the kinds of probes with the defaults of their settings.
func CheckerTypes() map[string]map[string]any {
	return map[string]map[string]any{
		registry.CheckTCP:   {},
		registry.CheckHTTP:  {"path": "", "headers": "", "expectedResponseCode": 200},
		registry.CheckMySQL: {"user": nil, "pwd": nil, "cmd": nil},
		registry.CheckNone:  {},
	}
}

// Checker is the probe of a cluster as Nacos prints it.
type Checker registry.Checker

// MarshalJSON is AppendChecker.
func (c Checker) MarshalJSON() ([]byte, error) { return AppendChecker(nil, registry.Checker(c)), nil }
