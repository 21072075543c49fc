// Package envelope writes the `{"code","message","data"}` object in which the v2 and v3 APIs
// of Nacos wrap every answer, and defines its error codes. It starts no goroutines.
package envelope

import (
	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Fail answers an error in the envelope.
func Fail(r *request.Context, e *request.Error) {
	code := codeOf(e)
	b := encode.AppendInt(append(r.Buffer(), `{"code":`...), int64(code))
	b = encode.AppendString(append(b, `,"message":`...), messages[code])
	b = encode.AppendString(append(b, `,"data":`...), e.Text)
	r.Out = append(b, '}')
	_ = r.Write(e.Status, request.TypeJSON, r.Out)
}

// Begin begins an answer; the data and a brace follow.
func Begin(r *request.Context) []byte {
	return append(r.Buffer(), `{"code":0,"message":"success","data":`...)
}

// OK answers `"ok"` in the envelope.
func OK(r *request.Context) error { return r.JSON(append(Begin(r), `"ok"}`...)) }

// Commit commits a command and answers `"ok"`.
func Commit(r *request.Context, w request.Proposer, c command.Command) error {
	if _, err := w.Propose(r.Context(), c); err != nil {
		return err
	}
	return OK(r)
}

// Data answers v, encoded as JSON, in the envelope.
func Data(r *request.Context, v any) error {
	if err := r.ReserveJSON(v); err != nil {
		return err
	}
	b, err := encode.AppendValue(Begin(r), v)
	if err != nil {
		return err
	}
	return r.JSON(append(b, '}'))
}

// Rows answers an array with one row for each item, never null.
func Rows[T, R any](r *request.Context, items []T, row func(T) R) error {
	return Data(r, Map(items, row))
}

// Map converts each item to a row. The result is never nil, so it is encoded as an array.
func Map[T, R any](items []T, row func(T) R) []R {
	rows := make([]R, 0, len(items))
	for _, item := range items {
		rows = append(rows, row(item))
	}
	return rows
}
