// Package jsonarray responds with a JSON array item by item, so that memory does not grow with its
// length. It starts no goroutines.
package jsonarray

import (
	"bufio"
	"encoding/json"
	"iter"
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/internal/bulk"
	"github.com/rollcall-io/rollcall/httpapi/request"
)

// Write responds 200 with items. After an error the caller must abort the connection.
func Write[T any](r *request.Context, items iter.Seq[T]) error {
	r.Head(http.StatusOK, request.TypeJSON)
	paced := &bulk.Writer{To: r.Gin.Writer}
	defer paced.Pause()
	out := bufio.NewWriterSize(paced, 32<<10) // it keeps its first error
	encoder, separator := json.NewEncoder(out), ""
	out.WriteString("[")
	for item := range items {
		out.WriteString(separator)
		if err := encoder.Encode(item); err != nil {
			return err
		}
		separator = ","
	}
	out.WriteString("]")
	return out.Flush()
}
