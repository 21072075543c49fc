// Package batch serves many writes in one request. Each goes to the handler of its own route, so permissions, conditions,
// limits and the audit log treat it like any other. They run together, which lets them share commits. No goroutine outlives a request.
package batch

import (
	"bytes"
	"encoding/json/v2"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Endpoint takes what serves the routes of apiv1.BatchWrite, under apiv1.Prefix.
func Endpoint(routes func() http.Handler) rest.Endpoint {
	op := rest.Post("/batch", "writeBatch", "Make up to 128 independent writes, each with an outcome of its own", request.UserWrite)
	op.Tag = "instances"
	return rest.JSON(op, func(c *rest.Call, in *struct{ Body apiv1.Batch }) (apiv1.BatchResult, error) {
		return run(c.Request, routes(), in.Body.Writes)
	})
}

// run fails only before the first write.
func run(r *request.Context, routes http.Handler, writes []apiv1.BatchWrite) (out apiv1.BatchResult, err error) {
	// Each write may hold that much without being counted.
	if err := r.HoldMore(int64(len(writes)) * inflight.Free); err != nil {
		return out, err
	}
	out.Items = make([]apiv1.BatchOutcome, len(writes))
	var running sync.WaitGroup
	for i, write := range writes {
		one := requestOf(r.Gin.Request, write)
		running.Go(func() {
			w := response{header: http.Header{}}
			routes.ServeHTTP(&w, one)
			out.Items[i] = w.outcome()
		})
	}
	running.Wait()
	return out, nil
}

// requestOf gives a write the sender and the credentials of its batch.
func requestOf(batch *http.Request, write apiv1.BatchWrite) *http.Request {
	r := batch.WithContext(batch.Context())
	r.Method = write.Method
	r.URL = &url.URL{Path: apiv1.Prefix + write.Path, RawQuery: write.Query + "&" + batch.URL.RawQuery}
	r.Header = batch.Header.Clone()
	r.Header.Del("Content-Encoding")
	if write.IfMatch != "" {
		r.Header.Set("If-Match", write.IfMatch)
	}
	r.Body = io.NopCloser(strings.NewReader(write.Body))
	r.ContentLength = int64(len(write.Body))
	return r
}

// response is the http.ResponseWriter of one write.
type response struct {
	bytes.Buffer
	header http.Header
	status int
}

func (w *response) Header() http.Header    { return w.header }
func (w *response) WriteHeader(status int) { w.status = status }

func (w *response) outcome() apiv1.BatchOutcome {
	out := apiv1.BatchOutcome{Status: w.status}
	if err := json.Unmarshal(w.Bytes(), &out); err != nil {
		unknown := &apiv1.Error{Code: apiv1.CodeOutcomeUnknown, Message: "the response to the write cannot be read: " + err.Error()}
		return apiv1.BatchOutcome{Status: http.StatusServiceUnavailable, Error: unknown}
	}
	return out
}
