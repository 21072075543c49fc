package nacosapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// UnknownOutcome marks the error of a write that may have taken effect. No call repeats such a write.
func UnknownOutcome(err error) error { return fmt.Errorf("%w: %w", naming.ErrOutcomeUnknown, err) }

// delivery observes one request, to prove after a failure that it had no effect.
type delivery struct {
	// connecting is true while the request waits for a connection. It stays false with a
	// RoundTripper that reports nothing.
	connecting atomic.Bool
	declined   bool
}

func (d *delivery) trace(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { d.connecting.Store(true) },
		GotConn: func(httptrace.GotConnInfo) { d.connecting.Store(false) },
	})
}

// observe wraps call.status, to see the response.
func (d *delivery) observe(statusOf func(*http.Response, []byte) int) func(*http.Response, []byte) int {
	return func(resp *http.Response, body []byte) int {
		status := statusOf(resp, body)
		d.declined = declines(status, resp.Header, body)
		return status
	}
}

// classify returns err, marked unless the request never left or was declined.
func (d *delivery) classify(err error) error {
	op, ok := errors.AsType[*net.OpError](err)
	if err == nil || d.declined || d.connecting.Load() || ok && op.Op == "dial" {
		return err
	}
	return UnknownOutcome(err)
}

// declines reports whether a response proves that a write had no effect. A bare 5xx does not: a proxy
// sends one after it has lost the node's response.
func declines(status int, header http.Header, body []byte) bool {
	fromNode := header.Get("X-Rollcall-Node") != "" && bytes.HasPrefix(body, []byte("caused: "))
	switch {
	case status < http.StatusInternalServerError:
		return status >= http.StatusMultipleChoices
	case bytes.Contains(body, []byte("outcome unknown")):
		return false
	case status == http.StatusServiceUnavailable: // also: too many connections, and a server that is starting or down
		return fromNode || string(body) == "too many connections\n" || bytes.HasPrefix(body, []byte("server is "))
	}
	return fromNode && status == http.StatusGatewayTimeout
}
