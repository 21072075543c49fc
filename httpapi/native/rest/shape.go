package rest

import (
	"fmt"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// No schema takes more than these. huma would find that out only after it has built and validated all of a body.
const (
	maxDepth = 8
	// maxElements is that of a list of changes.
	maxElements = 4096
	// maxValues allows for the largest metadata, and for membersPerElement in each element of a list.
	maxValues, membersPerElement = registry.MaxMetadata, 20
)

// What huma takes, in bytes. It copies a body, decodes it as maps and lists, validates those, and decodes it
// again into the input.
const (
	// perValue is mostly the errors of a value that is wrong.
	perValue = 1024
	// perStringByte is for the copy in the maps, and perEscapedByte for the buffers in which escapes are resolved.
	perStringByte, perEscapedByte = 1, 2
)

// perKeptValue is the memory of a value in the decoded input.
const perKeptValue = 64

// decodeWithin refuses a body whose shape fits no schema. For any other it runs decode within the request's
// memory, and keeps reserved what the input holds.
func decodeWithin(r *request.Context, body string, decode func()) error {
	shape := jsonscan.Measure(body)
	tooMany := func(what string, limit int) error {
		return &apiv1.Error{Code: apiv1.CodeInvalid, Field: "body", Message: fmt.Sprintf("body: %s; the limit is %d", what, limit)}
	}
	switch values := maxValues + membersPerElement*shape.LongestArray; {
	case shape.Depth > maxDepth:
		return tooMany("nested too deeply", maxDepth)
	case shape.LongestArray > maxElements:
		return tooMany(fmt.Sprintf("a list has %d elements", shape.LongestArray), maxElements)
	case shape.Values > values:
		return tooMany(fmt.Sprintf("it has %d values", shape.Values), values)
	}
	bytes := len(body) + perValue*shape.Values + perStringByte*shape.StringBytes + perEscapedByte*shape.EscapedBytes
	bytes += shape.ErrorBytes()
	if err := r.HoldMore(int64(shape.StringBytes + perKeptValue*shape.Values)); err != nil {
		return err
	}
	return r.Building(bytes, func() error {
		decode()
		return nil
	})
}
